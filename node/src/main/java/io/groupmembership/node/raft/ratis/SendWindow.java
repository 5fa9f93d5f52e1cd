package io.groupmembership.node.raft.ratis;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Estimates how many bytes the nodes can commit in half a second, from the last commits. Whatever follows in the log
 * waits for these bytes, including the entries that renew the nodes' leases. Pure, and not thread-safe.
 *
 * <p>Like TCP's congestion window, it starts small, grows in steps, and starts again if it has not been used. A short
 * burst proves little, because a link may pass it faster than its rate.
 *
 * <p>A slow disk gets no faster if the batches shrink. So the time that any batch needs does not count: one sync, or
 * the time of the fastest small batch. A batch may also have waited for other syncs, so the half second grows by two
 * syncs. That wait is not subtracted, because a batch that had none would then hide a slow link.
 */
public final class SendWindow {
    /** So much may always be sent. */
    public static final int MIN_BYTES = 64 * 1024;

    private static final long TARGET_NANOS = Duration.ofMillis(500).toNanos();

    /** With this, a window still takes less time than the largest value does on the slowest supported link. */
    private static final long MAX_DISK_WAIT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long VALID_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int MAX_GROWTH = 4;

    private final LongSupplier syncNanos;
    private final long[] smallBatchNanos;
    private int nextSmallBatch;
    private long bytes = MIN_BYTES;
    private long measuredNanos;

    /**
     * @param smallBatches how many small batches to remember; more than can wait behind one large entry
     * @param syncNanos how long a sync of the log takes at present
     */
    public SendWindow(int smallBatches, LongSupplier syncNanos) {
        this.syncNanos = syncNanos;
        smallBatchNanos = new long[smallBatches];
    }

    public long bytes(long nowNanos) {
        return nowNanos - measuredNanos > VALID_NANOS + diskWaitNanos(syncNanos.getAsLong()) ? MIN_BYTES : bytes;
    }

    public void onBatchEnded(long sentBytes, long tookNanos, long nowNanos) {
        if (sentBytes <= MIN_BYTES) {
            onSmallBatchEnded(tookNanos);
        }
        long targetNanos = targetNanos();
        long estimate = sentBytes * targetNanos / Math.max(transferNanos(tookNanos), targetNanos / MAX_GROWTH);
        if (isSlow(tookNanos) || estimate >= bytes(nowNanos)) {
            bytes = Math.max(estimate, MIN_BYTES);
            measuredNanos = nowNanos;
        }
    }

    /** Records only how long the batch took, and leaves the window as it is. */
    void onSmallBatchEnded(long tookNanos) {
        smallBatchNanos[nextSmallBatch] = tookNanos;
        nextSmallBatch = (nextSmallBatch + 1) % smallBatchNanos.length;
    }

    /** Returns whether a batch that took this long was too large for the links. */
    boolean isSlow(long tookNanos) {
        return transferNanos(tookNanos) > targetNanos();
    }

    private long targetNanos() {
        return TARGET_NANOS + diskWaitNanos(syncNanos.getAsLong());
    }

    /** Returns the time that a batch is allowed for waiting behind the syncs of other entries. */
    public static long diskWaitNanos(long syncNanos) {
        return Math.min(2 * syncNanos, MAX_DISK_WAIT_NANOS);
    }

    /** Returns the part of a batch's time that may be due to its size. */
    private long transferNanos(long tookNanos) {
        return tookNanos
                - Math.max(
                        syncNanos.getAsLong(),
                        Arrays.stream(smallBatchNanos).min().orElseThrow());
    }
}
