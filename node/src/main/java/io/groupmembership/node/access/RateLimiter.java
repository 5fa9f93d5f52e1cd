package io.groupmembership.node.access;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A rate limit for each key: a token bucket that holds twice the rate per second. At most {@value #MAX_KEYS} keys are
 * kept; the key that was idle longest is dropped first, and starts again with a full bucket if it returns.
 */
public final class RateLimiter {
    static final int MAX_KEYS = 16_384;

    private static final class Bucket {
        private double tokens;
        private long atNanos;
    }

    private final double perNano;
    private final double burst;
    private final LongSupplier clock;
    private final Map<String, Bucket> buckets = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Bucket> eldest) {
            return size() > MAX_KEYS;
        }
    };

    /** @param clock returns the time in nanoseconds */
    public RateLimiter(int perSecond, LongSupplier clock) {
        this.perNano = perSecond / 1e9;
        this.burst = 2.0 * perSecond;
        this.clock = clock;
    }

    /** Takes a token; false if the rate is exceeded. */
    public synchronized boolean tryAcquire(String key) {
        Bucket bucket = refilled(key);
        if (bucket.tokens < 1) {
            return false;
        }
        bucket.tokens--;
        return true;
    }

    /** Takes tokens that were already spent, and returns how long the key must wait for them. That is never more than the limit. */
    public synchronized Duration charge(String key, long tokens, Duration maxWait) {
        Bucket bucket = refilled(key);
        bucket.tokens = Math.max(bucket.tokens - tokens, -perNano * maxWait.toNanos());
        return Duration.ofNanos(Math.round(Math.max(0, -bucket.tokens) / perNano));
    }

    private Bucket refilled(String key) {
        long now = clock.getAsLong();
        Bucket bucket = buckets.get(key);
        if (bucket == null) {
            bucket = new Bucket();
            bucket.tokens = burst;
            bucket.atNanos = now;
            buckets.put(key, bucket);
        }
        bucket.tokens = Math.min(burst, bucket.tokens + (now - bucket.atNanos) * perNano);
        bucket.atNanos = now;
        return bucket;
    }

    synchronized int size() {
        return buckets.size();
    }
}
