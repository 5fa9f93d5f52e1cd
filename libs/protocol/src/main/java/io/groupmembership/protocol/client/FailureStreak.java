package io.groupmembership.protocol.client;

import java.time.Duration;
import java.util.Set;

/**
 * Counts how often work has failed in a row. An attempt that lasts five minutes ends the streak. So do ten minutes
 * without a failure: that outlasts the other members' first terms, but not the time until a failed member may
 * preempt.
 *
 * @param failingNanos how long the attempts and the pauses between them have taken since the work last moved
 * @param shouldMove whether it is time to let another member try
 */
record FailureStreak(int count, long lastNanos, long failingNanos, boolean shouldMove) {
    static final FailureStreak NONE = new FailureStreak(0, 0, 0, false);

    private static final int THRESHOLD = 3;
    private static final long MAX_BACKOFF_SECONDS = 30;
    private static final Duration RECOVERY = Duration.ofSeconds(30);
    private static final Duration HEALTHY_AFTER = Duration.ofMinutes(5);
    private static final Duration RESET_AFTER = Duration.ofMinutes(10);

    /** Each move of the lead also stops the healthy jobs, so work that fails everywhere must move it rarely. */
    private static final Set<Integer> MOVES_AT = Set.of(3, 6, 12, 24);

    /** With one more pause and attempt, work that keeps failing moves within 15 minutes. */
    private static final Duration MOVES_AFTER = Duration.ofMinutes(9);

    FailureStreak afterAttempt(long lastedNanos) {
        return lastedNanos < HEALTHY_AFTER.toNanos() ? this : NONE;
    }

    FailureStreak plusOne(long lastedNanos, long nowNanos) {
        FailureStreak before = nowNanos - lastNanos < RESET_AFTER.toNanos() ? this : NONE;
        long failedNanos = lastedNanos < HEALTHY_AFTER.toNanos() ? lastedNanos : 0;
        long failing = before.failingNanos + before.backoff().toNanos() + failedNanos;
        boolean moves = MOVES_AT.contains(before.count + 1) || failing >= MOVES_AFTER.toNanos();
        return new FailureStreak(before.count + 1, nowNanos, moves ? 0 : failing, moves);
    }

    /** The time until the next attempt. It doubles with each failure. */
    Duration backoff() {
        return Duration.ofSeconds(Math.min(1L << Math.min(Math.max(count - 1, 0), 5), MAX_BACKOFF_SECONDS));
    }

    /** Whether the work keeps failing. That ends once an attempt has lasted. */
    boolean isPersistent(long nowNanos) {
        return count >= THRESHOLD
                && nowNanos - lastNanos < backoff().plus(RECOVERY).toNanos();
    }
}
