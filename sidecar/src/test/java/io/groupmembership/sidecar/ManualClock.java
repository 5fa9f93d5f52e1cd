package io.groupmembership.sidecar;

import io.groupmembership.protocol.clock.LeaseClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that a test moves, as a suspended machine moves the real one. */
public final class ManualClock implements LeaseClock {
    /** Starts behind the real boot clock, even on a machine that has just booted: some tests use both. */
    private final AtomicLong now = new AtomicLong(Duration.ofSeconds(5).toNanos());

    @Override
    public long nanos() {
        return now.get();
    }

    public void advance(Duration time) {
        now.addAndGet(time.toNanos());
    }
}
