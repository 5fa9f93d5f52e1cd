package io.groupmembership.operator.group.queue;

import org.jspecify.annotations.Nullable;

/**
 * Limits how many writes start within any second, for all callers together. A child limiter has a lower limit for one
 * kind of write, so that some starts remain for the others. Times are nanoseconds from any origin, the same for all.
 */
public final class WriteRateLimiter {
    private static final long SECOND = 1_000_000_000L;

    /** The start times of the last writes; the oldest is at {@code oldest}. */
    private final long[] startTimes;

    private final @Nullable WriteRateLimiter parent;
    private int oldest;
    private int count;

    public WriteRateLimiter(int perSecond) {
        this(perSecond, null);
    }

    private WriteRateLimiter(int perSecond, @Nullable WriteRateLimiter parent) {
        this.startTimes = new long[perSecond];
        this.parent = parent;
    }

    /** Creates a limiter whose writes also count against this one. */
    public WriteRateLimiter child(int perSecond) {
        return new WriteRateLimiter(perSecond, this);
    }

    /** Starts a write; false if none may start before {@link #nextPermitAt}. */
    public synchronized boolean tryAcquire(long now) {
        if (ownNextPermitAt() > now || (parent != null && !parent.tryAcquire(now))) {
            return false;
        }
        startTimes[oldest] = now;
        oldest = (oldest + 1) % startTimes.length;
        count = Math.min(count + 1, startTimes.length);
        return true;
    }

    public synchronized long nextPermitAt() {
        return parent == null ? ownNextPermitAt() : Math.max(ownNextPermitAt(), parent.nextPermitAt());
    }

    private long ownNextPermitAt() {
        return count < startTimes.length ? Long.MIN_VALUE : startTimes[oldest] + SECOND;
    }
}
