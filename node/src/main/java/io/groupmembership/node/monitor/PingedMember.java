package io.groupmembership.node.monitor;

import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.detection.MemberMonitor;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.PingViewNumbers.ViewNumber;
import io.groupmembership.node.monitor.TimerQueue.Timer;
import io.groupmembership.protocol.lease.GrantedLease;
import java.util.concurrent.TimeUnit;

/**
 * A member that this node monitors: its {@link MemberMonitor}, its address, and the connection to it. Used only on the
 * event loop.
 */
abstract sealed class PingedMember extends MemberMonitor permits AgentMember, AgentlessMember {
    private static final long MIN_ROUTINE_PART_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    final MonitorDriver driver;
    final LoopContext context;
    final ViewNumber group;
    final MemberAddress address;
    final Timer timer = new Timer() {
        @Override
        long fire(long nowNanos) {
            return driver.onTimer(PingedMember.this, nowNanos);
        }

        @Override
        boolean isRoutine() {
            return hasEverAnswered()
                    && missedRounds() == 0
                    && !isRevoked()
                    && pingSpacingNanos() >= MIN_ROUTINE_PART_NANOS;
        }

        @Override
        TimerQueue.Priority priority() {
            return PingedMember.this.priority();
        }
    };

    PingedMember(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos, MonitorDriver driver) {

        super(member, lease, nowNanos, firstNanos);
        this.driver = driver;
        this.context = driver.context;
        this.group = driver.groups.acquire(member);
        this.address = MemberAddress.of(member, context.hosts(), nowNanos);
    }

    /** Sends a ping. If that is not possible now, {@link #onSendFailed} reports it. */
    abstract void ping(long sequence);

    abstract boolean usesTcp();

    TimerQueue.Priority priority() {
        return missedRounds() > 0 ? TimerQueue.Priority.SILENT : TimerQueue.Priority.NORMAL;
    }

    /** Adds evidence that the rules don't have: failures to resolve the name or to connect. */
    abstract Evidence extendEvidence(Evidence evidence, String nodeId);

    /** Ends pending attempts. */
    abstract void close();
}
