package io.groupmembership.sidecar.rules.timing;

import java.time.Duration;

/** The present moment, and when the rules must be asked again. All times are those of the boot clock. */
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

    /** If not, the rules are asked again at that time. */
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

    /** Everybody who waits must ask again. */
    public void signalChange() {
        version++;
    }

    public long version() {
        return version;
    }
}
