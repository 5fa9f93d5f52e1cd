package io.groupmembership.node.watch;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts watchers, and what they were sent since the node started. */
@ApplicationScoped
public class WatchStats {
    private final AtomicInteger watchers = new AtomicInteger();
    private final LongAdder refused = new LongAdder();
    private final LongAdder events = new LongAdder();
    private final LongAdder resets = new LongAdder();
    private final LongAdder catchUps = new LongAdder();

    public int watchers() {
        return watchers.get();
    }

    /** Counts the streams that were refused, or ended in favour of another, because the node was at its limit. */
    public long refused() {
        return refused.sum();
    }

    public long events() {
        return events.sum();
    }

    /** Streams that had to start over. */
    public long resets() {
        return resets.sum();
    }

    /** Catch-ups of watchers from the history. */
    public long catchUps() {
        return catchUps.sum();
    }

    void onStreamOpened() {
        watchers.incrementAndGet();
    }

    void countRefusal() {
        refused.increment();
    }

    void onStreamClosed() {
        watchers.decrementAndGet();
    }

    void countEvents(int count) {
        events.add(count);
    }

    void countReset() {
        resets.increment();
    }

    void countCatchUp() {
        catchUps.increment();
    }
}
