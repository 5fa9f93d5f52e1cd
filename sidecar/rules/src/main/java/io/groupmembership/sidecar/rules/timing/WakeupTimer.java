package io.groupmembership.sidecar.rules.timing;

import java.time.Duration;

/**
 * Holds the current time, and collects the earliest time at which the rules must run again. It has no thread: the
 * caller of the rules does the waiting. All times are those of the boot clock.
 */
public final class WakeupTimer {
    private static final long IDLE_NANOS = Duration.ofHours(1).toNanos();

    private long nowNanos;
    private long waitNanos;
    private long version;

    public void advanceTo(long newNowNanos) {
        nowNanos = newNowNanos;
        waitNanos = IDLE_NANOS;
    }

    public long now() {
        return nowNanos;
    }

    public long after(Duration time) {
        return nowNanos + time.toNanos();
    }

    public Duration since(long thenNanos) {
        return Duration.ofNanos(nowNanos - thenNanos);
    }

    /** Returns whether this time has come. If it has not, schedules a wake-up for it. */
    public boolean isDueElseWake(long atNanos) {
        wakeIn(atNanos - nowNanos);
        return atNanos - nowNanos <= 0;
    }

    public void wakeIn(long nanos) {
        waitNanos = nanos > 0 ? Math.min(waitNanos, nanos) : waitNanos;
    }

    public long waitNanos() {
        return waitNanos;
    }

    /** Records a change of state, so that everybody who waits checks the rules again. */
    public void signalChange() {
        version++;
    }

    public long version() {
        return version;
    }
}
