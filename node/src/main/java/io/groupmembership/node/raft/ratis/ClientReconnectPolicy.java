package io.groupmembership.node.raft.ratis;

import java.time.Duration;

/**
 * Decides when a node replaces its connection for batches and messages to another node. That fails all requests on it,
 * so a connection that is only slow must stay. Pure, and not thread-safe; times are those of {@link System#nanoTime}.
 *
 * <ol>
 *   <li>A connection that reports an error is replaced.
 *   <li>If a request is late, the connection is replaced only if nothing else has been answered since.
 *   <li>Requests wait behind a large batch, so none is late until the batch would have arrived at 2 Mbit/s. Ratis's
 *       client does not tell how much it has sent.
 *   <li>A new connection has four seconds for its first answer, because setting it up takes several round trips.
 *       On a starting node, it has longer: see {@link FirstAnswerTimeout}.
 *   <li>Requests that were sent before the connection was opened don't count: they may report the end of the old one.
 * </ol>
 */
final class ClientReconnectPolicy {
    /** For this long after a replacement, requests may still use the old connection. */
    private static final long CLOSING_NANOS = Duration.ofMillis(300).toNanos();

    private static final long FIRST_ANSWER_NANOS = Duration.ofSeconds(4).toNanos();

    private static final long NANOS_PER_BYTE = 4_000;

    private long openedNanos;
    private long sendingUntilNanos;
    private boolean replaced;
    private boolean answered;
    private long answeredNanos;

    /** @param openedNanos when the first request was sent */
    ClientReconnectPolicy(long openedNanos) {
        this.openedNanos = openedNanos;
        this.sendingUntilNanos = openedNanos;
    }

    void onBatchSent(int bytes, long nowNanos) {
        sendingUntilNanos = nowNanos + Math.max(sendingUntilNanos - nowNanos, bytes * NANOS_PER_BYTE);
    }

    void onReply(long nowNanos) {
        answered = true;
        answeredNanos = nowNanos;
    }

    /** Whether the connection was replaced recently, and nothing has been answered since. */
    boolean isUnanswered(long nowNanos) {
        return replaced && !answered && nowNanos - openedNanos < 2 * FIRST_ANSWER_NANOS;
    }

    /** Returns whether to replace the connection after a request that was not answered in time. */
    boolean onTimeout(long sentNanos, long startingNanos, long nowNanos) {
        boolean silent = answered
                ? answeredNanos - sentNanos < 0
                : nowNanos - openedNanos >= FirstAnswerTimeout.nanos(FIRST_ANSWER_NANOS, startingNanos);
        return silent && nowNanos - sendingUntilNanos >= 0 && onError(sentNanos, nowNanos);
    }

    /** Returns whether to replace the connection after a request that failed with an error. */
    boolean onError(long sentNanos, long nowNanos) {
        if (replaced && sentNanos - openedNanos <= CLOSING_NANOS) {
            return false;
        }
        replaced = true;
        openedNanos = nowNanos;
        answered = false;
        return true;
    }
}
