package io.groupmembership.node.monitor;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The event loop's counters. Lag and answers are kept for the current window of {@value #WINDOW_SECONDS} seconds and
 * the previous one, so that old problems are forgotten. Used only on the event loop.
 */
final class LoopCounters {
    private static final int WINDOW_SECONDS = 5;
    private static final long WINDOW_NANOS = Duration.ofSeconds(WINDOW_SECONDS).toNanos();

    long pingsSent;
    long acks;
    long misses;
    long reports;
    long malformed;
    long strayAcks;
    long forged;
    long confirmations;
    long probesSent;
    long lateTicks;
    long lapsedLeases;
    long unsent;
    long sendFailures;
    long loopFailures;

    private long windowStartNanos;
    private long windowAcks;
    private long windowLagNanos;
    private long previousAcks;
    private long previousLagNanos;

    LoopCounters(long nowNanos) {
        windowStartNanos = nowNanos;
    }

    /** Begins a new window if the current one is over. */
    void advance(long nowNanos) {
        long elapsedNanos = nowNanos - windowStartNanos;
        if (elapsedNanos >= WINDOW_NANOS) {
            boolean adjacent = elapsedNanos < 2 * WINDOW_NANOS;
            previousAcks = adjacent ? windowAcks : 0;
            previousLagNanos = adjacent ? windowLagNanos : 0;
            windowAcks = 0;
            windowLagNanos = 0;
            windowStartNanos = nowNanos;
        }
    }

    void recordAck() {
        acks++;
        windowAcks++;
    }

    void recordLag(long lagNanos) {
        windowLagNanos = Math.max(windowLagNanos, lagNanos);
    }

    long maxLagMillis() {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(windowLagNanos, previousLagNanos));
    }

    /** Returns the monitor's own condition, for the evidence of a removal. */
    Map<String, Long> health(int monitored) {
        return Map.of(
                "loopLagMillis", maxLagMillis(), "membersMonitored", (long) monitored, "acksLastWindow", previousAcks);
    }
}
