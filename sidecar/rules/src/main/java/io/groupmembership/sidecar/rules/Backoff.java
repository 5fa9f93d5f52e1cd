package io.groupmembership.sidecar.rules;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with full jitter: the n-th wait is random between zero and {@code base * 2^n}, at most {@code
 * most}. So agents that fail together don't retry together.
 *
 * <p>See "Exponential Backoff And Jitter", AWS Architecture Blog, 2015. Not thread-safe.
 */
public final class Backoff {
    private static final int MAX_DOUBLINGS = 30;

    private static final Duration FIRST = Duration.ofMillis(100);

    /** With the usual base, the first wait of an idle member is up to 1.6 s. */
    private static final int IDLE_DOUBLINGS = 4;

    private final long baseNanos;
    private final long mostNanos;
    private final RandomGenerator random;
    private int failures;

    public Backoff(Duration base, Duration most, RandomGenerator random) {
        this.baseNanos = base.toNanos();
        this.mostNanos = most.toNanos();
        this.random = random;
    }

    /** For joins, streams and reports. */
    static Backoff ofRequests(RandomGenerator random) {
        return new Backoff(FIRST, Duration.ofSeconds(5), random);
    }

    /** An agent that leaves gets no heartbeat that tells it when the nodes are back, so it asks more often. */
    public static Backoff ofGoodbyes(RandomGenerator random) {
        return new Backoff(FIRST, Duration.ofSeconds(1), random);
    }

    /** Like {@link #next()}, but an idle member skips the short waits, so that members with work come first. */
    Duration next(boolean isIdle) {
        failures = Math.max(failures, isIdle ? IDLE_DOUBLINGS : 0);
        return next();
    }

    /** How long to wait after another failure. */
    public Duration next() {
        long doubled = baseNanos << Math.min(failures, MAX_DOUBLINGS);
        boolean overflown = doubled >> Math.min(failures, MAX_DOUBLINGS) != baseNanos;
        long ceiling = overflown ? mostNanos : Math.min(doubled, mostNanos);
        failures++;
        return Duration.ofNanos(random.nextLong(ceiling + 1));
    }

    /** Resets the backoff after a success. */
    public void reset() {
        failures = 0;
    }
}
