package io.groupmembership.node.monitor;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Disconnection;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.detection.ChangeNotification;
import io.groupmembership.membership.detection.LastChangeIndex;
import io.groupmembership.membership.detection.MemberMonitor;
import io.groupmembership.membership.detection.MonitorActions;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.membership.detection.PingViewNumbers;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.protocol.heartbeat.Datagram;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.GrantedLease;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Connects the pure rules in {@link NodeMonitor} to the sockets and timers: carries out their decisions, and collects
 * the reports for other nodes. Used only on the event loop.
 */
final class MonitorDriver implements MonitorActions {
    /**
     * How many change notices may be retried at a time. Further notices to silent members are sent only once, because
     * each keeps its member in memory for minutes.
     */
    private static final int MAX_REPEATED_NOTICES = 16_384;

    final LastChangeIndex lastChanges = new LastChangeIndex();

    final LoopContext context;
    private final LongSupplier clock;
    private final LoopCounters counters;
    final PingViewNumbers groups;
    private final TimerQueue timers;
    private final String nodeId;
    private final NodeMonitor monitor;
    private final ReportBuffer<Command.Removal> suspected = new ReportBuffer<>();
    private final ReportBuffer<PeerMessage.SeatReport> seatReports = new ReportBuffer<>();
    private final ReportBuffer<Command.Assignment> assignments = new ReportBuffer<>();
    private final ReportBuffer<Command.SeatMove> seatMoves = new ReportBuffer<>();
    private final ReportBuffer<PeerMessage.ProbeRequest> probeRequests = new ReportBuffer<>();
    private final Map<PeerMessage.ProbeRequest, Disconnection> disconnected = new HashMap<>();
    private boolean unreadAcks;
    private int carriedByTcp;
    private int notices;

    /** Collects reports of one kind until they are sent together. */
    private static final class ReportBuffer<T> {
        List<T> items = new ArrayList<>();

        void flush(Consumer<List<T>> receiver) {
            if (!items.isEmpty()) {
                List<T> batch = items;
                items = new ArrayList<>();
                receiver.accept(batch);
            }
        }
    }

    /** Creates the rules that make the decisions. */
    interface MonitorFactory {
        NodeMonitor create(MonitorActions actions);
    }

    MonitorDriver(LoopContext context, PingViewNumbers groups, TimerQueue timers, String nodeId, MonitorFactory rules) {
        this.context = context;
        this.clock = context.clock();
        this.counters = context.counters();
        this.groups = groups;
        this.timers = timers;
        this.nodeId = nodeId;
        this.monitor = rules.create(this);
    }

    /** Returns the number of monitored members. */
    int size() {
        return monitor.monitors().size();
    }

    /** Returns the number of members whose newest ack came over TCP. */
    int carriedByTcp() {
        return carriedByTcp;
    }

    NodeMonitor monitor() {
        return monitor;
    }

    /** Sets whether there may be unread acks. */
    void setUnreadAcks(boolean isUnread) {
        unreadAcks = isUnread;
    }

    // ---- assignments

    @Override
    public MemberMonitor createMonitor(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos) {
        return switch (member.mode()) {
            case UDP -> new AgentMember(member, lease, nowNanos, firstNanos, this);
            case TCP, HTTP -> new AgentlessMember(member, lease, nowNanos, firstNanos, this);
        };
    }

    @Override
    public void onEnded(MemberMonitor monitored) {
        PingedMember member = pinged(monitored);
        timers.cancel(member.timer);
        member.close();
        carriedByTcp -= member.usesTcp() ? 1 : 0;
        context.hosts().release(member.address.host());
        groups.release(member.group);
    }

    /** Casts a monitored member, which is safe because this class has created all of them. */
    private static PingedMember pinged(MemberMonitor monitored) {
        return (PingedMember) monitored;
    }

    // ---- timers and acks

    /** Handles a member whose timer has fired, and returns its next deadline. */
    long onTimer(PingedMember member, long nowNanos) {
        long lateNanos = nowNanos - member.dueNanos();
        counters.recordLag(lateNanos);
        if (unreadAcks || lateNanos > member.pingSpacingNanos()) {
            counters.lateTicks++;
        }
        monitor.tick(member, nowNanos, unreadAcks);
        if (member instanceof AgentMember agent) {
            agent.countLapsedLease(nowNanos);
        }
        return member.dueNanos();
    }

    /** Handles a well-formed ack over UDP. */
    void onAck(Datagram ack) {
        if (monitor.find(ack.incarnation(), ack.seat()) instanceof AgentMember member) {
            boolean _ = member.onAck(ack, DatagramPath.UDP);
        } else {
            counters.strayAcks++;
        }
    }

    /** A member without an agent accepted a connection, or answered over it. */
    void onReached(AgentlessMember member, long ackSequence) {
        if (monitor.onAck(member, member.epoch(), ackSequence, 0, clock.getAsLong()) != NodeMonitor.IGNORED) {
            counters.recordAck();
            timers.updatePriority(member.timer);
        }
    }

    /**
     * Updates the member's priority after an ack, and the count of members over TCP, because its path may have changed.
     */
    void afterAck(AgentMember member, boolean byTcpBefore) {
        timers.updatePriority(member.timer);
        if (byTcpBefore != member.usesTcp()) {
            carriedByTcp += byTcpBefore ? -1 : 1;
        }
    }

    // ---- actions of the rules

    @Override
    public void ping(MemberMonitor monitored, long sequence) {
        pinged(monitored).ping(sequence);
    }

    @Override
    public void notifyChange(MemberMonitor monitored, ChangeNotification notice) {
        if (!(monitored instanceof AgentMember member)) {
            return;
        }
        boolean repeats = notices++ < MAX_REPEATED_NOTICES || monitored.missedRounds() == 0;
        TimerQueue.Timer timer = new TimerQueue.Timer() {
            @Override
            TimerQueue.Priority priority() {
                return monitored.missedRounds() > 0 ? TimerQueue.Priority.SILENT : TimerQueue.Priority.NORMAL;
            }

            @Override
            long fire(long nowNanos) {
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
    public void onRoundMissed(MemberMonitor monitored) {
        counters.misses++;
        context.hosts().refresh(pinged(monitored).address.host(), clock.getAsLong());
    }

    @Override
    public void requestPeerProbes(MemberMonitor monitored) {
        probeRequests.items.add(NodeMonitor.probeRequest(monitored));
    }

    @Override
    public void onDisconnected(MemberMonitor monitored, Disconnection disconnection) {
        disconnected.put(NodeMonitor.probeRequest(monitored), disconnection);
    }

    @Override
    public void suspect(MemberMonitor monitored, LeaveReason reason) {
        counters.reports++;
        suspected.items.add(NodeMonitor.removal(monitored, evidence(monitored)));
    }

    @Override
    public void report(MemberMonitor monitored, PeerMessage.SeatState state) {
        boolean onlyMissing = state == PeerMessage.SeatState.MISSING;
        counters.reports += onlyMissing ? 0 : 1;
        seatReports.items.add(new PeerMessage.SeatReport(
                monitored.seat(),
                state,
                NodeMonitor.removal(monitored, onlyMissing ? Evidence.NONE : evidence(monitored))));
    }

    private Evidence evidence(MemberMonitor monitored) {
        return pinged(monitored)
                .extendEvidence(monitor.evidence(monitored, clock.getAsLong(), counters.health(size())), nodeId);
    }

    @Override
    public void assign(MemberMonitor monitored, String to) {
        if (monitored.isOneOfThree()) {
            seatMoves.items.add(NodeMonitor.seatMove(monitored, to));
            return;
        }
        MonitoredMember member = monitored.member();
        assignments.items.add(new Command.Assignment(
                member.group(), member.memberId(), member.incarnation(), monitored.epoch(), to, true));
    }

    @Override
    public void reschedule(MemberMonitor monitored) {
        timers.set(pinged(monitored).timer, monitored.dueNanos());
    }

    // ---- reports to others

    /** Sends the reports of seats, which must not wait for others. */
    void flushSeatReports(MonitorListener listener) {
        seatReports.flush(listener::onSeatReports);
    }

    /** Sends the other collected reports, and clears them. */
    void flushReports(MonitorListener listener) {
        suspected.flush(listener::onSuspected);
        assignments.flush(listener::reassign);
        seatMoves.flush(listener::moveSeats);
        if (!disconnected.isEmpty()) {
            listener.onDisconnected(Map.copyOf(disconnected));
            disconnected.clear();
        }
        probeRequests.flush(listener::requestProbes);
    }
}
