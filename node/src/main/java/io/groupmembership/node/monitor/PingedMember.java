package io.groupmembership.node.monitor;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.detection.MemberMonitor;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.node.monitor.Timers.Timed;
import io.groupmembership.node.monitor.ViewNumbers.ViewNumber;
import io.groupmembership.protocol.lease.GrantedLease;
import java.util.concurrent.TimeUnit;

/**
 * A member that this node monitors: its {@link MemberMonitor}, its address, and the connection to it. Used only on the
 * event loop.
 */
abstract sealed class PingedMember extends MemberMonitor permits LeasedMember, ConnectedMember {
    private static final long MIN_ROUTINE_PART_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    final Heartbeats heartbeats;
    final ViewNumber group;
    final MemberAddress place;
    final Timed timer = new Timed() {
        @Override
        long take(long nowNanos) {
            return heartbeats.turn(PingedMember.this, nowNanos);
        }

        @Override
        boolean isRoutine() {
            return hasEverAnswered()
                    && missedRounds() == 0
                    && !isRevoked()
                    && pingSpacingNanos() >= MIN_ROUTINE_PART_NANOS;
        }

        @Override
        Timers.Priority priority() {
            return PingedMember.this.priority();
        }
    };

    PingedMember(
            MonitoredMember member,
            GrantedLease lease,
            long nowNanos,
            long firstNanos,
            ViewNumber group,
            MemberAddress place,
            Heartbeats heartbeats) {
        super(member, lease, nowNanos, firstNanos);
        this.heartbeats = heartbeats;
        this.group = group;
        this.place = place;
    }

    /** Sends a ping. If that is not possible now, {@link #onSendFailed} reports it. */
    abstract void ping(long sequence);

    abstract boolean isCarriedByTcp();

    Timers.Priority priority() {
        return missedRounds() > 0 ? Timers.Priority.SILENT : Timers.Priority.NORMAL;
    }

    /** Adds evidence that the rules don't have: failures to resolve the name or to connect. */
    abstract Evidence with(Evidence evidence, String nodeId);

    /** Ends pending attempts. */
    abstract void close();
}
