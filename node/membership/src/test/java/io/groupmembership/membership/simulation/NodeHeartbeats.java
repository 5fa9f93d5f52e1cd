package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.availability.ReportedMembers;
import io.groupmembership.membership.detection.ChangeNotice;
import io.groupmembership.membership.detection.MemberMonitor;
import io.groupmembership.membership.detection.MonitorActions;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.membership.detection.PeerProbe;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.peers.PeerMessage.SeatReport;
import io.groupmembership.membership.peers.PeerMessage.SeatState;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.lease.GrantedLease;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** What stands for the sockets and timers of a node around the monitor of production, in one life of the process. */
final class NodeHeartbeats implements MonitorActions {
    private final Simulation simulation;
    private final World world;
    private final Node node;
    final NodeMonitor monitor;

    /** How late every timer runs, as on a starved thread. */
    long lateNanos;

    private final class Watch extends MemberMonitor {
        private final Client client;
        private final Client.Address address;
        private final Set<SeatState> reported = EnumSet.noneOf(SeatState.class);
        private long timer;
        private long ackSentNanos;
        private boolean hasEnded;

        Watch(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos) {
            super(member, lease, nowNanos, firstNanos);
            client = simulation.clientOf(member.member());
            address = new Client.Address(node, member.incarnation(), member.seat(), member.assignmentEpoch());
        }
    }

    NodeHeartbeats(Simulation simulation, Node node) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.node = node;
        this.monitor = simulation.parts.nodeMonitor(
                node.nodeId,
                simulation.timing,
                this,
                member -> world.between(0, member.policy().intervalMillis() * World.MILLI),
                node::clockNow);
    }

    // ---- what the state says

    void assigned(MonitoredMember member) {
        monitor.assigned(member, node.clockNow());
    }

    void reconcile(Collection<MonitoredMember> members) {
        monitor.reconcile(members, node.clockNow());
    }

    // ---- timers

    @Override
    public MemberMonitor begin(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos) {
        return new Watch(member, lease, nowNanos, firstNanos);
    }

    @Override
    public void ended(MemberMonitor watch) {
        ((Watch) watch).hasEnded = true;
    }

    @Override
    public void sooner(MemberMonitor watch) {
        Watch timed = (Watch) watch;
        long token = world.events();
        timed.timer = token;
        world.timer(node, node.clock.trueTimeOf(watch.dueNanos()) + lateNanos, () -> turn(timed, token));
    }

    private void turn(Watch watch, long token) {
        if (watch.timer == token && !watch.hasEnded) {
            monitor.turn(watch, node.clockNow(), node.hasUnread());
            if (watch.timer == token) {
                sooner(watch);
            }
        }
    }

    // ---- pings, acks, confirmations

    @Override
    public void ping(MemberMonitor watch, long sequence) {
        Watch pinged = (Watch) watch;
        long repeatNanos = watch.partNanos();
        Client.News news = node.newsFor(watch);
        simulation.toMember(node, pinged.client, member -> member.pinged(pinged.address, sequence, repeatNanos, news));
    }

    @Override
    public void announce(MemberMonitor watch, ChangeNotice notice) {
        sendAt(world.now(), watch, notice, simulation.parts.noticePings());
    }

    private void sendAt(long trueNanos, MemberMonitor watch, ChangeNotice notice, int pingsLeft) {
        if (pingsLeft > 0) {
            world.timer(
                    node,
                    trueNanos + lateNanos,
                    () -> notice.send(node.clockNow(), sequence -> ping(watch, sequence))
                            .ifPresent(next -> sendAt(node.clock.trueTimeOf(next), watch, notice, pingsLeft - 1)));
        }
    }

    void acked(Client.Address to, long ackSequence, long pingSequence, long ackSentNanos, Availability said) {
        if (monitor.find(to.incarnation(), to.seat()) instanceof Watch watch) {
            monitor.heard(watch, said, to.epoch(), ackSequence, node.clockNow());
            long answered = simulation.parts.timesAcks() ? pingSequence : 0;
            long leaseNanos = monitor.acked(watch, to.epoch(), ackSequence, answered, node.clockNow());
            if (leaseNanos != NodeMonitor.STRAY) {
                watch.ackSentNanos = ackSentNanos;
            }
            if (leaseNanos > 0) {
                confirm(watch, ackSentNanos, leaseNanos);
            }
        }
    }

    /** Says of the newest ack that it is confirmed with this lease, whatever was said before. */
    void confirmAgain(MemberMonitor watch, long leaseNanos) {
        if (watch instanceof Watch acked && acked.ackSentNanos != 0) {
            confirm(acked, acked.ackSentNanos, leaseNanos);
        }
    }

    private void confirm(Watch watch, long ackSentNanos, long leaseNanos) {
        long sequence = watch.nextSequence();
        Client.News news = node.newsFor(watch);
        simulation.toMember(
                node,
                watch.client,
                member -> member.confirmed(watch.address, sequence, ackSentNanos, leaseNanos, news));
    }

    // ---- what is said of members

    @Override
    public void suspect(MemberMonitor watch, LeaveReason reason) {
        simulation.whenSuspected.forEach(listener -> listener.accept(node));
        Member member = watch.member().member();
        world.tell(() -> node.name() + " suspects " + describe(member) + " " + reason);
        Command.Target target = NodeMonitor.target(watch, monitor.evidence(watch, node.clockNow(), Map.of()));
        simulation.toLeader(node, leader -> leader.suspected(target));
    }

    @Override
    public void report(MemberMonitor watch, SeatState state) {
        if (((Watch) watch).reported.add(state)) {
            world.tell(() -> node.name() + " reports seat " + watch.seat() + " of "
                    + describe(watch.member().member()) + " " + state);
        } else if (!simulation.parts.repeatsSeatReports()) {
            return;
        }
        if (state != SeatState.MISSING) {
            simulation.whenSuspected.forEach(listener -> listener.accept(node));
        }
        Evidence evidence =
                state == SeatState.MISSING ? Evidence.NONE : monitor.evidence(watch, node.clockNow(), Map.of());
        SeatReport report = new SeatReport(watch.seat(), state, NodeMonitor.target(watch, evidence));
        simulation.toLeader(node, leader -> leader.voted(report));
    }

    @Override
    public void assign(MemberMonitor watch, String to) {
        Member member = watch.member().member();
        world.tell(() -> node.name() + " wants " + describe(member) + " given to " + to);
        if (watch.isOneOfThree()) {
            if (simulation.parts.movesSeats() && node.state.level().includes(FormatLevel.SEAT_MOVES)) {
                simulation.raft.propose(node, new Command.MoveSeats(List.of(NodeMonitor.seatMove(watch, to))));
            }
            return;
        }
        simulation.raft.propose(
                node,
                new Command.Assign(List.of(new Command.Assignment(
                        watch.member().group(),
                        member.memberId(),
                        member.incarnation(),
                        member.assignmentEpoch(),
                        to,
                        true))));
    }

    static String describe(Member member) {
        return member.memberId() + " " + member.incarnation() + " epoch " + member.assignmentEpoch();
    }

    // ---- probes for others

    @Override
    public void askPeers(MemberMonitor watch) {
        if (node.availability.isCurrent()) {
            ask(watch);
            node.availability.succession.silent(List.of(NodeMonitor.question(watch)));
        } else if (!watch.isOneOfThree() || couldMoveSeat(watch.member())) {
            ask(watch);
        }
    }

    /** Only then does a seat on a node of 0.3.0 ask. */
    private boolean couldMoveSeat(MonitoredMember monitored) {
        Member member =
                node.state.member(monitored.group(), monitored.memberId()).orElse(monitored.member());
        return member.revocation() == null
                && node.state.nodes().stream().anyMatch(other -> other.live() && member.seatsAt(other.slot()) == 0);
    }

    @Override
    public void disconnected(MemberMonitor watch, Availability said) {
        world.tell(() -> node.name() + " hears that " + describe(watch.member().member()) + " is " + said);
        node.availability
                .succession
                .disconnected(
                        Map.of(NodeMonitor.question(watch), said),
                        incarnation -> monitor.replaceable(incarnation, node.clockNow()))
                .forEach(_ -> ask(watch));
    }

    private void ask(MemberMonitor watch) {
        Member member = watch.member().member();
        long intervalNanos = watch.intervalNanos();
        PeerMessage.Questions questions = new PeerMessage.Questions(node.nodeId, List.of(NodeMonitor.question(watch)));
        node.availability.reported.asked(questions, node.state, node.clockNow());
        simulation.toOthers(node, peer -> {
            peer.availability.reported.asked(questions, peer.state, peer.clockNow());
            Member latest =
                    peer.state.member(watch.member().group(), member.memberId()).orElse(member);
            if (!peer.availability.isCurrent() || ReportedMembers.seatsOf(peer.nodeId, latest, peer.state) == 0) {
                peer.heartbeats.probe(
                        member,
                        intervalNanos,
                        false,
                        answer -> peer.heartbeats.tell(node, member, answer != Availability.SILENT));
            }
        });
    }

    void probe(Member member, long intervalNanos, boolean offersWork, Consumer<Availability> answer) {
        probe(member, new PeerProbe(intervalNanos, node.clockNow()), offersWork, answer);
    }

    private void probe(Member member, PeerProbe probe, boolean offersWork, Consumer<Availability> answer) {
        Runnable scheduleTurn = () -> world.timer(
                node, node.clock.trueTimeOf(probe.dueNanos()), () -> probe(member, probe, offersWork, answer));
        switch (probe.turn(node.clockNow())) {
            case PING -> {
                simulation.toMember(
                        node,
                        simulation.clientOf(member),
                        it -> it.probed(node, member.incarnation(), offersWork, said -> {
                            if (offersWork && probe.retryAfter(said, node.clockNow())) {
                                scheduleTurn.run();
                            } else if (probe.answered()) {
                                answer.accept(said);
                            }
                        }));
                scheduleTurn.run();
            }
            case FAILED -> answer.accept(Availability.SILENT);
            case NOTHING -> {}
        }
    }

    private void tell(Node asker, Member member, boolean reached) {
        simulation.toNode(
                node,
                asker,
                () -> asker.heartbeats.monitor.probed(
                        member.incarnation(), member.assignmentEpoch(), node.nodeId, reached, asker.clockNow()));
    }
}
