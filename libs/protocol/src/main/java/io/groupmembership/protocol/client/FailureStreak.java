package io.groupmembership.protocol.client;

import java.time.Duration;

/** Counts how often work has failed in a row. Failures that are over five minutes apart are unrelated. */
record FailureStreak(int count, long lastNanos) {
    static final FailureStreak NONE = new FailureStreak(0, 0);

    private static final int THRESHOLD = 3;
    private static final long MAX_BACKOFF_SECONDS = 30;
    private static final Duration RESET_AFTER = Duration.ofMinutes(5);

    FailureStreak plusOne(long nowNanos) {
        return new FailureStreak(nowNanos - lastNanos < RESET_AFTER.toNanos() ? count + 1 : 1, nowNanos);
    }

    /** The time until the next attempt. It doubles with each failure. */
    Duration backoff() {
        return Duration.ofSeconds(Math.min(1L << Math.min(Math.max(count - 1, 0), 5), MAX_BACKOFF_SECONDS));
    }

    boolean isPersistent() {
        return count >= THRESHOLD;
    }

    /** Whether it is time to let another member try. */
    boolean shouldMove() {
        return isPersistent() && count % THRESHOLD == 0;
    }
}
