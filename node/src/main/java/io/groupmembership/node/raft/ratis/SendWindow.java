package io.groupmembership.node.raft.ratis;

import java.time.Duration;
import java.util.Arrays;

/**
 * Estimates how many bytes the nodes can commit in half a second, from the last commits. Whatever follows in the log
 * waits for these bytes, including the entries that renew the nodes' leases. Pure, and not thread-safe.
 *
 * <p>Like TCP's congestion window, it starts small, grows in steps, and starts again if it has not been used. A short
 * burst proves little, because a link may pass it faster than its rate.
 *
 * <p>The time that even small batches need does not count, because a slow disk gets no faster if the batches shrink.
 */
public final class SendWindow {
    /** So much may always be sent. */
    public static final int MIN_BYTES = 64 * 1024;

    static final long TARGET_NANOS = Duration.ofMillis(500).toNanos();

    private static final long VALID_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int MAX_GROWTH = 4;

    private final long[] smallBatchNanos;
    private int nextSmallBatch;
    private long bytes = MIN_BYTES;
    private long measuredNanos;

    /** @param smallBatches how many small batches to remember; more than can wait behind one large entry */
    public SendWindow(int smallBatches) {
        smallBatchNanos = new long[smallBatches];
    }

    public long bytes(long nowNanos) {
        return nowNanos - measuredNanos > VALID_NANOS ? MIN_BYTES : bytes;
    }

    public void onBatchEnded(long sentBytes, long tookNanos, long nowNanos) {
        if (sentBytes <= MIN_BYTES) {
            onSmallBatchEnded(tookNanos);
        }
        long transferNanos = transferNanos(tookNanos);
        long estimate = sentBytes * TARGET_NANOS / Math.max(transferNanos, TARGET_NANOS / MAX_GROWTH);
        if (transferNanos > TARGET_NANOS || estimate >= bytes(nowNanos)) {
            bytes = Math.max(estimate, MIN_BYTES);
            measuredNanos = nowNanos;
        }
    }

    /** Records only how long the batch took, and leaves the window as it is. */
    void onSmallBatchEnded(long tookNanos) {
        smallBatchNanos[nextSmallBatch] = tookNanos;
        nextSmallBatch = (nextSmallBatch + 1) % smallBatchNanos.length;
    }

    /** Returns the part of a batch's time that is due to its size, compared with the fastest small one. */
    long transferNanos(long tookNanos) {
        return tookNanos - Arrays.stream(smallBatchNanos).min().orElseThrow();
    }
}
