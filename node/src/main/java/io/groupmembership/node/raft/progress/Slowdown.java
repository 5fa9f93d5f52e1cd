package io.groupmembership.node.raft.progress;

import java.time.Duration;

/**
 * Decides how much longer a node that lacks processor time waits for the other nodes. Elections and new connections cost
 * more than anything else that it does, so false alarms would keep it starved. Pure, and not thread-safe.
 *
 * <p>The factor doubles, up to {@value #MAX_FACTOR}, after three seconds in which the watchdog often woke up late. It is
 * 1 again after ten seconds without that. A single pause changes nothing.
 */
final class Slowdown {
    private static final int MAX_FACTOR = 4;
    private static final int OFTEN = 5;
    private static final long LATE_NANOS = Stalls.PERIOD.plusMillis(80).toNanos();
    private static final long WINDOW_NANOS = Duration.ofSeconds(3).toNanos();
    private static final long RESET_NANOS = Duration.ofSeconds(10).toNanos();

    private long wokeNanos;
    private long windowNanos;
    private long starvedNanos;
    private int wakeUps;
    private int lateWakeUps;
    private int factor = 1;

    Slowdown(long nowNanos) {
        wokeNanos = nowNanos;
        windowNanos = nowNanos;
    }

    /** Returns the factor. */
    int woke(long nowNanos) {
        lateWakeUps += nowNanos - wokeNanos >= LATE_NANOS ? 1 : 0;
        wakeUps++;
        wokeNanos = nowNanos;
        if (nowNanos - windowNanos >= WINDOW_NANOS) {
            // only a few long delays fit into a window
            if (lateWakeUps >= OFTEN || (lateWakeUps > 1 && 3 * lateWakeUps >= wakeUps)) {
                starvedNanos = nowNanos;
                factor = Math.min(2 * factor, MAX_FACTOR);
            } else if (nowNanos - starvedNanos >= RESET_NANOS) {
                factor = 1;
            }
            windowNanos = nowNanos;
            wakeUps = 0;
            lateWakeUps = 0;
        }
        return factor;
    }
}
