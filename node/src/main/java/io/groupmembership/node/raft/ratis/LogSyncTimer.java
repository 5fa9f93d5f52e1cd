package io.groupmembership.node.raft.ratis;

import java.util.Arrays;
import java.util.function.LongSupplier;
import org.apache.ratis.metrics.Timekeeper;

/** Measures how long this node's disk takes to sync the log. Thread-safe. */
public final class LogSyncTimer implements Timekeeper {
    /** There is one for the process, because Ratis gets it from a service, {@link NoOpMetricRegistries}. */
    public static final LogSyncTimer INSTANCE = new LogSyncTimer(System::nanoTime);

    private final LongSupplier clock;
    private final long[] lastNanos = new long[3];
    private int next;

    LogSyncTimer(LongSupplier clock) {
        this.clock = clock;
    }

    @Override
    public Context time() {
        long startNanos = clock.getAsLong();
        return () -> onSynced(clock.getAsLong() - startNanos);
    }

    private synchronized long onSynced(long tookNanos) {
        lastNanos[next] = tookNanos;
        next = (next + 1) % lastNanos.length;
        return tookNanos;
    }

    /** Returns the fastest of the last three syncs, so that a single stall does not count. */
    public synchronized long syncNanos() {
        return Arrays.stream(lastNanos).min().orElseThrow();
    }
}
