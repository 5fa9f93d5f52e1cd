package io.groupmembership.sidecar.rules.timing;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with full jitter: the n-th wait is random between zero and {@code base * 2^n}, at most
 * {@code max}. So agents that fail together don't retry together.
 *
 * <p>See "Exponential Backoff And Jitter", AWS Architecture Blog, 2015. Not thread-safe.
 */
public final class Backoff {
    private static final int MAX_DOUBLINGS = 30;

    private static final Duration DEFAULT_BASE = Duration.ofMillis(100);

    /** With the default base, the first wait of an idle member is up to 1.6 s. */
    private static final int IDLE_DOUBLINGS = 4;

    private final long baseNanos;
    private final long maxNanos;
    private final RandomGenerator random;
    private int failures;

    public Backoff(Duration base, Duration max, RandomGenerator random) {
        this.baseNanos = base.toNanos();
        this.maxNanos = max.toNanos();
        this.random = random;
    }

    /** Creates the backoff for joins, streams and reports. */
    public static Backoff forRequests(RandomGenerator random) {
        return new Backoff(DEFAULT_BASE, Duration.ofSeconds(5), random);
    }

    /** Creates a shorter backoff for leaving, because no heartbeat then tells the agent that the nodes are back. */
    public static Backoff forLeaving(RandomGenerator random) {
        return new Backoff(DEFAULT_BASE, Duration.ofSeconds(1), random);
    }

    /** Like {@link #next()}, but an idle member skips the short waits, so that members with work come first. */
    public Duration next(boolean isIdle) {
        failures = Math.max(failures, isIdle ? IDLE_DOUBLINGS : 0);
        return next();
    }

    /** How long to wait after another failure. */
    public Duration next() {
        long doubled = baseNanos << Math.min(failures, MAX_DOUBLINGS);
        boolean overflown = doubled >> Math.min(failures, MAX_DOUBLINGS) != baseNanos;
        long ceiling = overflown ? maxNanos : Math.min(doubled, maxNanos);
        failures++;
        return Duration.ofNanos(random.nextLong(ceiling + 1));
    }

    /** Resets the backoff after a success. */
    public void reset() {
        failures = 0;
    }
}
