package io.groupmembership.node.raft.ratis;

import java.time.Duration;

/**
 * Estimates how many bytes the nodes can commit in half a second, from the last commits. Whatever follows in the log
 * waits for these bytes, including the entries that renew the nodes' leases. Pure, and not thread-safe.
 *
 * <p>Like TCP's congestion window, it starts small, grows in steps, and starts again if it has not been used. A short
 * burst proves little, because a link may pass it faster than its rate.
 */
public final class SendWindow {
    /** So much may always be sent. */
    public static final int MIN_BYTES = 64 * 1024;

    static final long TARGET_NANOS = Duration.ofMillis(500).toNanos();

    private static final long VALID_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int MAX_GROWTH = 4;

    private long bytes = MIN_BYTES;
    private long measuredNanos;

    public long bytes(long nowNanos) {
        return nowNanos - measuredNanos > VALID_NANOS ? MIN_BYTES : bytes;
    }

    public void onBatchEnded(long sentBytes, long tookNanos, long nowNanos) {
        long estimate = sentBytes * TARGET_NANOS / Math.max(tookNanos, TARGET_NANOS / MAX_GROWTH);
        if (tookNanos > TARGET_NANOS || estimate >= bytes(nowNanos)) {
            bytes = Math.max(estimate, MIN_BYTES);
            measuredNanos = nowNanos;
        }
    }
}
