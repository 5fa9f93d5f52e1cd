package io.groupmembership.node.monitor;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.detection.ChangeNotification;
import io.groupmembership.membership.detection.LastChangeIndex;
import io.groupmembership.membership.detection.MemberMonitor;
import io.groupmembership.membership.detection.MonitorActions;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.monitor.ViewNumbers.ViewNumber;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.GrantedLease;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The members that this node monitors. Carries out the decisions of {@link NodeMonitor}, and collects the reports for
 * others. Used only on the event loop.
 */
final class Heartbeats implements MonitorActions {
    /** Further notices to silent members are sent only once, because each keeps its member in memory for minutes. */
    private static final int MAX_REPEATED_NOTICES = 16_384;

    final LastChangeIndex concerns = new LastChangeIndex();

    private final Wire wire;
    private final LongSupplier clock;
    private final HostResolver hosts;
    private final LoopMeter meter;
    private final ViewNumbers groups;
    private final Timers timers;
    private final String nodeId;
    private final NodeMonitor monitor;
    private List<Command.Removal> suspected = new ArrayList<>();
    private List<PeerMessage.SeatReport> seatReports = new ArrayList<>();
    private List<Command.Assignment> assignments = new ArrayList<>();
    private List<Command.SeatMove> seatMoves = new ArrayList<>();
    private List<PeerMessage.ProbeRequest> questions = new ArrayList<>();
    private final Map<PeerMessage.ProbeRequest, Availability> disconnected = new HashMap<>();
    private boolean unread;
    private int carriedByTcp;
    private int notices;

    /** Creates the rules that make the decisions. */
    interface Rules {
        NodeMonitor monitor(MonitorActions actions);
    }

    Heartbeats(Wire wire, ViewNumbers groups, Timers timers, String nodeId, Rules rules) {
        this.wire = wire;
        this.clock = wire.clock();
        this.hosts = wire.hosts();
        this.meter = wire.meter();
        this.groups = groups;
        this.timers = timers;
        this.nodeId = nodeId;
        this.monitor = rules.monitor(this);
    }

    /** The number of monitored members. */
    int size() {
        return monitor.monitors().size();
    }

    /** The number of members whose newest ack came over TCP. */
    int carriedByTcp() {
        return carriedByTcp;
    }

    NodeMonitor monitor() {
        return monitor;
    }

    /** Sets whether there may be unread acks. */
    void setUnread(boolean isUnread) {
        unread = isUnread;
    }

    // ---- assignments

    @Override
    public MemberMonitor createMonitor(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos) {
        ViewNumber group = groups.acquire(member);
        return switch (member.mode()) {
            case UDP -> new LeasedMember(member, lease, nowNanos, firstNanos, group, this, wire);
            case TCP, HTTP -> new ConnectedMember(member, lease, nowNanos, firstNanos, group, this, wire);
        };
    }

    @Override
    public void onEnded(MemberMonitor watch) {
        PingedMember member = pinged(watch);
        timers.cancel(member.timer);
        member.close();
        carriedByTcp -= member.isCarriedByTcp() ? 1 : 0;
        hosts.release(member.place.host());
        groups.release(member.group);
    }

    /** All watches of this node's monitor were created by {@link #createMonitor}. */
    private static PingedMember pinged(MemberMonitor watch) {
        return (PingedMember) watch;
    }

    // ---- turns and acks

    /** Runs a member that is due, and returns its next time. */
    long turn(PingedMember member, long nowNanos) {
        long lateNanos = nowNanos - member.dueNanos();
        meter.lag(lateNanos);
        if (unread || lateNanos > member.pingSpacingNanos()) {
            meter.lateTicks++;
        }
        monitor.tick(member, nowNanos, unread);
        if (member instanceof LeasedMember leased) {
            leased.noteLapse(nowNanos);
        }
        return member.dueNanos();
    }

    /** Handles a well-formed ack over UDP. */
    void acked(Datagram ack) {
        if (monitor.find(ack.incarnation(), ack.seat()) instanceof LeasedMember member) {
            boolean _ = member.acked(ack, DatagramPath.UDP);
        } else {
            meter.strayAcks++;
        }
    }

    /** A member without an agent accepted a connection, or answered over it. */
    void reached(ConnectedMember member, long ackSequence) {
        if (monitor.onAck(member, member.epoch(), ackSequence, 0, clock.getAsLong()) != NodeMonitor.IGNORED) {
            meter.ack();
            timers.updatePriority(member.timer);
        }
    }

    /** Updates the member's priority after an ack, and the count of members over TCP, because its path may have changed. */
    void answered(LeasedMember member, boolean byTcpBefore) {
        timers.updatePriority(member.timer);
        if (byTcpBefore != member.isCarriedByTcp()) {
            carriedByTcp += byTcpBefore ? -1 : 1;
        }
    }

    // ---- actions of the rules

    @Override
    public void ping(MemberMonitor watch, long sequence) {
        pinged(watch).ping(sequence);
    }

    @Override
    public void notifyChange(MemberMonitor watch, ChangeNotification notice) {
        if (!(watch instanceof LeasedMember member)) {
            return;
        }
        boolean repeats = notices++ < MAX_REPEATED_NOTICES || watch.missedRounds() == 0;
        Timers.Timed timer = new Timers.Timed() {
            @Override
            Timers.Priority priority() {
                return watch.missedRounds() > 0 ? Timers.Priority.SILENT : Timers.Priority.NORMAL;
            }

            @Override
            long take(long nowNanos) {
                OptionalLong next = notice.send(nowNanos, member::pingOutsideRounds);
                if (repeats && next.isPresent()) {
                    return next.getAsLong();
                }
                notices--;
                return NEVER;
            }
        };
        timers.set(timer, clock.getAsLong());
    }

    @Override
    public void onRoundMissed(MemberMonitor watch) {
        meter.misses++;
        hosts.refresh(pinged(watch).place.host(), clock.getAsLong());
    }

    @Override
    public void requestPeerProbes(MemberMonitor watch) {
        questions.add(NodeMonitor.probeRequest(watch));
    }

    @Override
    public void onDisconnected(MemberMonitor watch, Availability availability) {
        disconnected.put(NodeMonitor.probeRequest(watch), availability);
    }

    @Override
    public void suspect(MemberMonitor watch, LeaveReason reason) {
        meter.reports++;
        suspected.add(NodeMonitor.removal(watch, evidence(watch)));
    }

    @Override
    public void report(MemberMonitor watch, PeerMessage.SeatState state) {
        boolean onlyMissing = state == PeerMessage.SeatState.MISSING;
        meter.reports += onlyMissing ? 0 : 1;
        seatReports.add(new PeerMessage.SeatReport(
                watch.seat(), state, NodeMonitor.removal(watch, onlyMissing ? Evidence.NONE : evidence(watch))));
    }

    private Evidence evidence(MemberMonitor watch) {
        return pinged(watch).with(monitor.evidence(watch, clock.getAsLong(), meter.health(size())), nodeId);
    }

    @Override
    public void assign(MemberMonitor watch, String to) {
        if (watch.isOneOfThree()) {
            seatMoves.add(NodeMonitor.seatMove(watch, to));
            return;
        }
        MonitoredMember member = watch.member();
        assignments.add(new Command.Assignment(
                member.group(), member.memberId(), member.incarnation(), watch.epoch(), to, true));
    }

    @Override
    public void reschedule(MemberMonitor watch) {
        timers.set(pinged(watch).timer, watch.dueNanos());
    }

    // ---- reports to others

    /** Sends the reports of seats, which must not wait for others. */
    void tellOfSeats(MonitorListener listener) {
        if (!seatReports.isEmpty()) {
            List<PeerMessage.SeatReport> told = seatReports;
            seatReports = new ArrayList<>();
            listener.seats(told);
        }
    }

    /** Sends the other collected reports, and clears them. */
    void tell(MonitorListener listener) {
        if (!suspected.isEmpty()) {
            List<Command.Removal> told = suspected;
            suspected = new ArrayList<>();
            listener.suspected(told);
        }
        if (!assignments.isEmpty()) {
            List<Command.Assignment> told = assignments;
            assignments = new ArrayList<>();
            listener.reassign(told);
        }
        if (!seatMoves.isEmpty()) {
            List<Command.SeatMove> told = seatMoves;
            seatMoves = new ArrayList<>();
            listener.moveSeats(told);
        }
        if (!disconnected.isEmpty()) {
            listener.disconnected(Map.copyOf(disconnected));
            disconnected.clear();
        }
        if (!questions.isEmpty()) {
            List<PeerMessage.ProbeRequest> told = questions;
            questions = new ArrayList<>();
            listener.ask(told);
        }
    }
}
