package io.groupmembership.protocol.lease;

/**
 * How long a command that runs only on the leader has to shut down.
 *
 * <p>The rule: SIGKILL comes a margin before the lease ends, and SIGTERM the stop time before that. Both must fit into
 * what is left of a lease when the next heartbeat is due, or a healthy leader would be stopped. A time that does not
 * fit shrinks to half of that room, and the other half is for late heartbeats.
 *
 * @param nanos the time between SIGTERM and SIGKILL
 * @param marginNanos the time for the killed processes to end
 * @param roomNanos the exclusive upper bound of the stop times that fit the group's policy
 */
public record StopTime(long nanos, long marginNanos, long roomNanos, Fit fit) {
    private static final long MARGIN_NANOS = 250_000_000;

    /** How long a takeover lasts with the nodes' default settings: a node timeout, a tick, an election and a commit. */
    private static final long TAKEOVER_NANOS = 3_800_000_000L;

    private static final long MAX_SPARE_NANOS = 10_000_000_000L;

    /** How the requested time fits the group's policy. */
    public enum Fit {
        SAFE,
        /** The death of the member's monitor may delay a heartbeat for so long that the command is stopped. */
        TIGHT,
        SHRUNK
    }

    /** @param grantedNanos the policy's lease: its interval times its misses */
    public static StopTime of(long requestedNanos, long intervalNanos, long grantedNanos) {
        long leftNanos = Math.max(0, Drift.BOUND.held(grantedNanos) - intervalNanos);
        long marginNanos = Math.min(MARGIN_NANOS, leftNanos / 6);
        long roomNanos = leftNanos - marginNanos;
        if (requestedNanos >= roomNanos) {
            return new StopTime(roomNanos / 2, marginNanos, roomNanos, Fit.SHRUNK);
        }
        Fit fit = requestedNanos > roomNanos - TAKEOVER_NANOS ? Fit.TIGHT : Fit.SAFE;
        return new StopTime(requestedNanos, marginNanos, roomNanos, fit);
    }

    /** Returns the same time for a member with three seats, whose lease a node's death does not shorten. */
    public StopTime withSeats() {
        return fit == Fit.TIGHT ? new StopTime(nanos, marginNanos, roomNanos, Fit.SAFE) : this;
    }

    /**
     * Widens the margin for a command that shares a CPU limit with its launcher, which may then be late. The margin
     * gets the time that a node's death does not need.
     */
    public StopTime withWideMargin() {
        return withWideMargin(MAX_SPARE_NANOS);
    }

    /** Widens the margin by at most the given time. */
    public StopTime withWideMargin(long mostNanos) {
        long spareNanos = Math.max(0, Math.min(safeNanos() - nanos, mostNanos));
        return new StopTime(nanos, marginNanos + spareNanos, roomNanos - spareNanos, fit);
    }

    /** The longest stop time that a node's death can't cut into; not positive if there is none. */
    public long safeNanos() {
        return roomNanos - TAKEOVER_NANOS;
    }

    public long terminateAt(long leaseEndsNanos) {
        return killAt(leaseEndsNanos) - nanos;
    }

    public long killAt(long leaseEndsNanos) {
        return leaseEndsNanos - marginNanos;
    }
}
