package io.groupmembership.node.raft.ratis;

import java.time.Duration;

/**
 * Decides when a leader replaces its two connections to a follower, one for heartbeats and one for entries. Either can
 * die without a reset, and Ratis has no setting for gRPC's pings. Pure, and not thread-safe.
 */
final class FollowerReconnectPolicy {
    /** How long a follower may be silent. It is short, because heartbeats are answered without a write to the disk. */
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The minimum time between two reconnects to a silent follower. Ratis takes three seconds to close the old
     * connection.
     */
    private static final long BETWEEN_CONNECTIONS_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long STUCK_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long MAX_STUCK_NANOS = 8 * STUCK_NANOS;

    private int factor = 1;
    private long connectedNanos;
    private long progress;
    private long progressNanos;

    /**
     * How long a follower that is behind may make no progress. It doubles with each attempt, because a large entry on a
     * slow network may need longer.
     */
    private long stuckTimeoutNanos = STUCK_NANOS;

    FollowerReconnectPolicy(long nowNanos) {
        connectedNanos = nowNanos;
        progressNanos = nowNanos;
    }

    /** Sets the factor by which a node that lacks processor time waits longer, because its handshakes take seconds. */
    void setTimeoutFactor(int newFactor) {
        factor = newFactor;
    }

    /**
     * Records the follower's state, and returns whether to reconnect now.
     *
     * @param silence the time since the follower's last answer, on either connection
     * @param done changes whenever the follower stores an entry, or acknowledges a snapshot chunk
     * @param behind whether the follower lacks an entry
     */
    boolean checkReconnect(Duration silence, long done, boolean behind, long nowNanos) {
        boolean silent = silence.compareTo(SILENCE_TIMEOUT.multipliedBy(factor)) > 0;
        if (done != progress || !behind || silent) {
            progress = done;
            progressNanos = nowNanos;
            stuckTimeoutNanos = STUCK_NANOS;
        }
        boolean stuck = nowNanos - progressNanos > stuckTimeoutNanos;
        if (stuck) {
            progressNanos = nowNanos;
            stuckTimeoutNanos = Math.min(2 * stuckTimeoutNanos, MAX_STUCK_NANOS);
        }
        if (stuck || (silent && nowNanos - connectedNanos > factor * BETWEEN_CONNECTIONS_NANOS)) {
            connectedNanos = nowNanos;
            return true;
        }
        return false;
    }
}
