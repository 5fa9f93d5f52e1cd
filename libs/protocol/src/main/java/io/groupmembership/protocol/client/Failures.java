package io.groupmembership.protocol.client;

import java.time.Duration;

/** Counts how often work has failed in a row. Failures that are over five minutes apart are unrelated. */
record Failures(int count, long lastNanos) {
    static final Failures NONE = new Failures(0, 0);

    private static final int LIMIT = 3;
    private static final long LONGEST_PAUSE_SECONDS = 30;
    private static final Duration MEMORY = Duration.ofMinutes(5);

    Failures plusOne(long nowNanos) {
        return new Failures(nowNanos - lastNanos < MEMORY.toNanos() ? count + 1 : 1, nowNanos);
    }

    /** The time until the next attempt. It doubles with each failure. */
    Duration pause() {
        return Duration.ofSeconds(Math.min(1L << Math.min(Math.max(count - 1, 0), 5), LONGEST_PAUSE_SECONDS));
    }

    boolean persist() {
        return count >= LIMIT;
    }

    /** Whether it is time to let another member try. */
    boolean callForMove() {
        return persist() && count % LIMIT == 0;
    }
}
