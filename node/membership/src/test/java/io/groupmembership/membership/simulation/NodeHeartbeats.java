package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Disconnection;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.availability.UnavailableMembers;
import io.groupmembership.membership.detection.ChangeNotification;
import io.groupmembership.membership.detection.LastChangeIndex;
import io.groupmembership.membership.detection.MemberMonitor;
import io.groupmembership.membership.detection.MonitorActions;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.membership.detection.PeerProbe;
import io.groupmembership.membership.detection.PingViewNumbers;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.peers.PeerMessage.SeatReport;
import io.groupmembership.membership.peers.PeerMessage.SeatState;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.RunningWork;
import io.groupmembership.protocol.lease.GrantedLease;
import io.groupmembership.protocol.lease.OwnState;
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
    final PingViewNumbers views = new PingViewNumbers();
    final LastChangeIndex lastChanges = new LastChangeIndex();
    final MonitorLoop loop;

    /** How late every timer runs, as on a starved thread. */
    long lateNanos;

    private final class Watch extends MemberMonitor {
        private final Client client;
        private final Client.Address address;
        private final PingViewNumbers.ViewNumber view;
        private final Set<SeatState> reported = EnumSet.noneOf(SeatState.class);
        private long timer;
        private long ackSentNanos;
        private boolean hasEnded;

        Watch(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos) {
            super(member, lease, nowNanos, firstNanos);
            client = simulation.clientOf(member.member());
            address = new Client.Address(node, member.incarnation(), member.seat(), member.assignmentEpoch());
            view = views.acquire(member);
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
        this.loop = new MonitorLoop(simulation, node, this);
    }

    // ---- timers

    @Override
    public MemberMonitor createMonitor(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos) {
        return new Watch(member, lease, nowNanos, firstNanos);
    }

    @Override
    public void onEnded(MemberMonitor memberMonitor) {
        Watch ended = (Watch) memberMonitor;
        ended.hasEnded = true;
        views.release(ended.view);
    }

    @Override
    public void reschedule(MemberMonitor memberMonitor) {
        Watch timed = (Watch) memberMonitor;
        long token = world.events();
        timed.timer = token;
        world.timer(node, node.clock.trueTimeOf(memberMonitor.dueNanos()) + lateNanos, () -> tick(timed, token));
    }

    private void tick(Watch watch, long token) {
        if (watch.timer == token && !watch.hasEnded) {
            monitor.tick(watch, node.clockNow(), node.hasUnread());
            if (watch.timer == token) {
                reschedule(watch);
            }
        }
    }

    // ---- pings, acks, confirmations

    @Override
    public void ping(MemberMonitor memberMonitor, long sequence) {
        Watch pinged = (Watch) memberMonitor;
        long repeatNanos = memberMonitor.pingSpacingNanos();
        Client.StateHint news = stateHintFor(pinged);
        simulation.toMember(node, pinged.client, member -> member.onPing(pinged.address, sequence, repeatNanos, news));
    }

    private Client.StateHint stateHintFor(Watch watch) {
        if (loop.isIdle() && !watch.hasEnded) {
            checkIsCurrent(watch);
        }
        return new Client.StateHint(
                watch.view.view(),
                simulation.parts.ownPosition(lastChanges.positionOf(watch.incarnation())),
                watch.fingerprint());
    }

    /** Checks that no change of the state was lost or undone on its way to the monitor. */
    private void checkIsCurrent(Watch watch) {
        MonitoredMember member = watch.member();
        if (watch.fingerprint() != OwnState.NEEDS_STREAM
                && watch.fingerprint() != node.state.fingerprint(member.group(), member.member())) {
            throw new Violation("fingerprint: " + node.nodeId + " hides a change from " + member.memberId());
        }
        if (!watch.policy()
                .equals(node.state
                        .policy(member.group())
                        .forMember(member.member().spec()))) {
            throw new Violation("policy: " + node.nodeId + " monitors " + member.memberId() + " by an old policy");
        }
    }

    @Override
    public void notifyChange(MemberMonitor memberMonitor, ChangeNotification notice) {
        sendAt(world.now(), memberMonitor, notice, simulation.parts.noticePings());
    }

    private void sendAt(long trueNanos, MemberMonitor memberMonitor, ChangeNotification notice, int pingsLeft) {
        if (pingsLeft > 0) {
            world.timer(
                    node,
                    trueNanos + lateNanos,
                    () -> notice.send(node.clockNow(), sequence -> ping(memberMonitor, sequence))
                            .ifPresent(
                                    next -> sendAt(node.clock.trueTimeOf(next), memberMonitor, notice, pingsLeft - 1)));
        }
    }

    void onAck(
            Client.Address to,
            long ackSequence,
            long pingSequence,
            long ackSentNanos,
            Availability reported,
            RunningWork work) {
        if (monitor.find(to.incarnation(), to.seat()) instanceof Watch watch) {
            monitor.onAvailability(watch, reported, work, to.epoch(), ackSequence, node.clockNow());
            long answered = simulation.parts.timesAcks() ? pingSequence : 0;
            long leaseNanos = monitor.onAck(watch, to.epoch(), ackSequence, answered, node.clockNow());
            if (leaseNanos != NodeMonitor.IGNORED) {
                watch.ackSentNanos = ackSentNanos;
            }
            if (leaseNanos > 0) {
                confirm(watch, ackSentNanos, leaseNanos);
            }
        }
    }

    /** Says of the newest ack that it is confirmed with this lease, whatever was said before. */
    void confirmAgain(MemberMonitor memberMonitor, long leaseNanos) {
        if (memberMonitor instanceof Watch acked && acked.ackSentNanos != 0) {
            confirm(acked, acked.ackSentNanos, leaseNanos);
        }
    }

    private void confirm(Watch watch, long ackSentNanos, long leaseNanos) {
        long sequence = watch.nextSequence();
        Client.StateHint news = stateHintFor(watch);
        simulation.toMember(
                node,
                watch.client,
                member -> member.onConfirmation(watch.address, sequence, ackSentNanos, leaseNanos, news));
    }

    // ---- what is said of members

    @Override
    public void suspect(MemberMonitor memberMonitor, LeaveReason reason) {
        simulation.whenSuspected.forEach(listener -> listener.accept(node));
        Member member = memberMonitor.member().member();
        world.trace(() -> node.name() + " suspects " + describe(member) + " " + reason);
        Command.Removal target =
                NodeMonitor.removal(memberMonitor, monitor.evidence(memberMonitor, node.clockNow(), Map.of()));
        simulation.toLeader(node, leader -> leader.onSuspicion(target));
    }

    @Override
    public void report(MemberMonitor memberMonitor, SeatState state) {
        if (((Watch) memberMonitor).reported.add(state)) {
            world.trace(() -> node.name() + " reports seat " + memberMonitor.seat() + " of "
                    + describe(memberMonitor.member().member()) + " " + state);
        } else if (!simulation.parts.repeatsSeatReports()) {
            return;
        }
        if (state != SeatState.MISSING) {
            simulation.whenSuspected.forEach(listener -> listener.accept(node));
        }
        Evidence evidence =
                state == SeatState.MISSING ? Evidence.NONE : monitor.evidence(memberMonitor, node.clockNow(), Map.of());
        SeatReport report = new SeatReport(memberMonitor.seat(), state, NodeMonitor.removal(memberMonitor, evidence));
        simulation.toLeader(node, leader -> leader.onSeatReport(report));
    }

    @Override
    public void assign(MemberMonitor memberMonitor, String to) {
        Member member = memberMonitor.member().member();
        world.trace(() -> node.name() + " wants " + describe(member) + " given to " + to);
        if (memberMonitor.isOneOfThree()) {
            if (simulation.parts.movesSeats()) {
                simulation.raft.propose(node, new Command.MoveSeats(List.of(NodeMonitor.seatMove(memberMonitor, to))));
            }
            return;
        }
        simulation.raft.propose(
                node,
                new Command.Assign(List.of(new Command.Assignment(
                        memberMonitor.member().group(),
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
    public void requestPeerProbes(MemberMonitor memberMonitor) {
        if (node.availability.isCurrent()) {
            requestProbes(memberMonitor);
            node.availability.succession.onSilent(List.of(NodeMonitor.probeRequest(memberMonitor)));
        } else if (!memberMonitor.isOneOfThree() || couldMoveSeat(memberMonitor.member())) {
            requestProbes(memberMonitor);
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
    public void onDisconnected(MemberMonitor memberMonitor, Disconnection reported) {
        world.trace(() ->
                node.name() + " hears that " + describe(memberMonitor.member().member()) + " is " + reported);
        node.availability
                .succession
                .onDisconnected(
                        Map.of(NodeMonitor.probeRequest(memberMonitor), reported),
                        incarnation -> monitor.markReplaceable(incarnation, node.clockNow()))
                .forEach(_ -> requestProbes(memberMonitor));
    }

    private void requestProbes(MemberMonitor memberMonitor) {
        Member member = memberMonitor.member().member();
        long intervalNanos = memberMonitor.intervalNanos();
        PeerMessage.ProbeRequests questions =
                new PeerMessage.ProbeRequests(node.nodeId, List.of(NodeMonitor.probeRequest(memberMonitor)));
        node.availability.reported.onProbeRequests(questions, node.state, node.clockNow());
        simulation.toOthers(node, peer -> {
            peer.availability.reported.onProbeRequests(questions, peer.state, peer.clockNow());
            Member latest = peer.state
                    .member(memberMonitor.member().group(), member.memberId())
                    .orElse(member);
            if (!peer.availability.isCurrent() || UnavailableMembers.seatsOf(peer.nodeId, latest, peer.state) == 0) {
                peer.heartbeats.probe(
                        member,
                        intervalNanos,
                        false,
                        answer -> peer.heartbeats.sendProbeResult(node, member, answer != Availability.SILENT));
            }
        });
    }

    void probe(Member member, long intervalNanos, boolean offersWork, Consumer<Availability> answer) {
        probe(member, new PeerProbe(intervalNanos, node.clockNow()), offersWork, answer);
    }

    private void probe(Member member, PeerProbe probe, boolean offersWork, Consumer<Availability> answer) {
        Runnable scheduleTurn = () -> world.timer(
                node, node.clock.trueTimeOf(probe.dueNanos()), () -> probe(member, probe, offersWork, answer));
        switch (probe.tick(node.clockNow())) {
            case PING -> {
                simulation.toMember(
                        node,
                        simulation.clientOf(member),
                        it -> it.onProbe(node, member.incarnation(), offersWork, reported -> {
                            if (offersWork && probe.restartIfConnecting(reported, node.clockNow())) {
                                scheduleTurn.run();
                            } else if (probe.onAnswer()) {
                                answer.accept(reported);
                            }
                        }));
                scheduleTurn.run();
            }
            case FAILED -> answer.accept(Availability.SILENT);
            case NOTHING -> {}
        }
    }

    private void sendProbeResult(Node asker, Member member, boolean reached) {
        simulation.toNode(
                node,
                asker,
                () -> asker.heartbeats.monitor.onProbeResult(
                        member.incarnation(), member.assignmentEpoch(), node.nodeId, reached, asker.clockNow()));
    }
}
