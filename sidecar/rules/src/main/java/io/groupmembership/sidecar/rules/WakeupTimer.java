package io.groupmembership.sidecar.rules;

import java.time.Duration;

/** The present moment, and when the rules must be asked again. All times are those of the boot clock. */
final class WakeupTimer {
    private static final long IDLE_NANOS = Duration.ofHours(1).toNanos();

    private long nowNanos;
    private long waitNanos;
    private long version;

    void advanceTo(long newNowNanos) {
        nowNanos = newNowNanos;
        waitNanos = IDLE_NANOS;
    }

    long now() {
        return nowNanos;
    }

    long after(Duration time) {
        return nowNanos + time.toNanos();
    }

    Duration since(long thenNanos) {
        return Duration.ofNanos(nowNanos - thenNanos);
    }

    /** If not, the rules are asked again at that time. */
    boolean isDueElseWake(long atNanos) {
        wakeIn(atNanos - nowNanos);
        return atNanos - nowNanos <= 0;
    }

    void wakeIn(long nanos) {
        waitNanos = nanos > 0 ? Math.min(waitNanos, nanos) : waitNanos;
    }

    long waitNanos() {
        return waitNanos;
    }

    /** Everybody who waits must ask again. */
    void signalChange() {
        version++;
    }

    long version() {
        return version;
    }
}
