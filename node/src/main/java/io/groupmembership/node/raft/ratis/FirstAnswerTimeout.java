package io.groupmembership.node.raft.ratis;

import java.time.Duration;

/**
 * Gives the new connections of a starting node more time for their first answer. If the node lacks processor time, a TLS
 * handshake takes seconds, and replacing the connection would only start it again.
 *
 * <p>The time grows with the start, because the first connections may as well go to the old address of a peer.
 */
public final class FirstAnswerTimeout {
    private static final long MAX_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long MAX_STARTING_NANOS = Duration.ofSeconds(30).toNanos();

    private FirstAnswerTimeout() {}

    /** @param startingNanos for how long this node has been catching up since its start; 0 once it has */
    public static long nanos(long usualNanos, long startingNanos) {
        return isStarting(startingNanos) ? Math.max(usualNanos, Math.min(startingNanos / 2, MAX_NANOS)) : usualNanos;
    }

    /** A node that takes longer than a start to catch up waits for its peers, and must notice their return at once. */
    static boolean isStarting(long startingNanos) {
        return startingNanos > 0 && startingNanos <= MAX_STARTING_NANOS;
    }
}
