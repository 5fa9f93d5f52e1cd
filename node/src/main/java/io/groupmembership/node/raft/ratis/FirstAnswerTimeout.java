package io.groupmembership.node.raft.ratis;

import java.time.Duration;

/**
 * Says how long a new connection to another node may take for its first answer. On a node that has just started and
 * lacks processor time, a TLS handshake takes seconds, and replacing the connection would only start it again.
 */
public final class FirstAnswerTimeout {
    private static final long STARTING_NANOS = Duration.ofSeconds(10).toNanos();

    private FirstAnswerTimeout() {}

    /** @param starting whether this node has not caught up with the others since its start */
    public static long nanos(long usualNanos, boolean starting) {
        return starting ? Math.max(usualNanos, STARTING_NANOS) : usualNanos;
    }
}
