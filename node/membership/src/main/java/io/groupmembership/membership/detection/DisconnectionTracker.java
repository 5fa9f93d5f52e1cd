package io.groupmembership.membership.detection;

import io.groupmembership.protocol.heartbeat.Availability;

/**
 * A run of acks in which a member says that it can't use the nodes' API.
 *
 * <p>The rule: its monitor reports this once it has heard it for nine seconds. By then an agent has tried again after
 * any outage, and other agents have noticed the same fault. If the node then finds a member that could do this one's
 * work, the acks of a stalled member don't count for a while. So its lease runs out, unless it recovers first.
 */
final class DisconnectionTracker {

    private static final long REPORT_DELAY_NANOS = 9_000_000_000L;

    private long reportDueNanos;
    private long replaceableUntilNanos;
    private boolean isStalled;

    DisconnectionTracker(long nowNanos) {
        reportDueNanos = nowNanos + REPORT_DELAY_NANOS;
        replaceableUntilNanos = nowNanos;
    }

    /** Returns whether to report the member now. */
    boolean onAck(Availability availability, long periodNanos, long nowNanos) {
        isStalled = availability.isStalled();
        if (nowNanos - reportDueNanos < 0) {
            return false;
        }
        reportDueNanos = nowNanos + periodNanos * 9 / 10;
        return true;
    }

    /** This holds until the outcome of the next report is overdue. */
    void markReplaceable(long periodNanos, long nowNanos) {
        replaceableUntilNanos = nowNanos + periodNanos * 3 / 2;
    }

    boolean ignoresAcks(long nowNanos) {
        return isStalled && replaceableUntilNanos - nowNanos > 0;
    }
}
