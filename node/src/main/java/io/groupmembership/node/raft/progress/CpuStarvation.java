package io.groupmembership.node.raft.progress;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the node lacks processor time, and decides by which factor it extends its timeouts for other nodes.
 * Elections and new connections cost more than anything else that it does, so false alarms would keep it starved. Pure,
 * and not thread-safe.
 *
 * <p>The factor doubles, up to {@value #MAX_FACTOR}, after three seconds in which the watchdog often woke up late. It
 * is 1 again after ten seconds without that. A single pause changes nothing.
 *
 * <p>That detects a CPU quota, but not busy neighbours, because the scheduler prefers a thread that mostly sleeps. So
 * while nothing is committed, the factor also doubles after each second in which the threads together waited a second
 * for a processor. A healthy cluster commits with every tick.
 */
final class CpuStarvation {
    private static final int MAX_FACTOR = 4;
    private static final int MIN_LATE_WAKE_UPS = 5;
    private static final long LATE_NANOS = StallDetector.PERIOD.plusMillis(80).toNanos();
    private static final long WINDOW_NANOS = Duration.ofSeconds(3).toNanos();
    private static final long RESET_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * How long after the start missing commits are ignored. Nodes that start together keep the processors busy for a
     * while, which is no reason to slow their elections.
     */
    private static final long START_NANOS = Duration.ofSeconds(15).toNanos();

    /** How long nothing must be committed before sampling begins. This is longer than two normal elections. */
    private static final long STALL_NANOS = Duration.ofSeconds(3).toNanos();

    private static final long SAMPLE_NANOS = Duration.ofSeconds(1).toNanos();

    private record Sample(long atNanos, long waitedNanos) {}

    private final LongSupplier waitedNanos;
    private final long startedNanos;
    private long commitIndex;
    private long committedNanos;
    private @Nullable Sample sample;
    private long wokeNanos;
    private long windowNanos;
    private long starvedNanos;
    private int wakeUps;
    private int lateWakeUps;
    private int factor = 1;

    /** @param waitedNanos how long all threads together have waited for a processor so far */
    CpuStarvation(LongSupplier waitedNanos, long nowNanos) {
        this.waitedNanos = waitedNanos;
        startedNanos = nowNanos;
        committedNanos = nowNanos;
        wokeNanos = nowNanos;
        windowNanos = nowNanos;
    }

    void onCommitIndex(long index, long nowNanos) {
        Sample last = sample;
        if (index != commitIndex || nowNanos - startedNanos < START_NANOS) {
            commitIndex = index;
            committedNanos = nowNanos;
            sample = null;
        } else if (last == null ? nowNanos - committedNanos >= STALL_NANOS : nowNanos - last.atNanos >= SAMPLE_NANOS) {
            sample = new Sample(nowNanos, waitedNanos.getAsLong());
            if (last != null && sample.waitedNanos - last.waitedNanos >= nowNanos - last.atNanos) {
                doubleFactor(nowNanos);
            }
        }
    }

    private void doubleFactor(long nowNanos) {
        starvedNanos = nowNanos;
        factor = Math.min(2 * factor, MAX_FACTOR);
    }

    /** Records a wake-up of the watchdog, and returns the factor for the timeouts. */
    int onWakeUp(long nowNanos) {
        lateWakeUps += nowNanos - wokeNanos >= LATE_NANOS ? 1 : 0;
        wakeUps++;
        wokeNanos = nowNanos;
        if (nowNanos - windowNanos >= WINDOW_NANOS) {
            // only a few long delays fit into a window
            if (lateWakeUps >= MIN_LATE_WAKE_UPS || (lateWakeUps > 1 && 3 * lateWakeUps >= wakeUps)) {
                doubleFactor(nowNanos);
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
