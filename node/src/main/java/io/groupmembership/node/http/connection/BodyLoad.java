package io.groupmembership.node.http.connection;

import io.groupmembership.node.access.RateLimiter;
import io.groupmembership.node.http.memory.Holdings;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Counts the large request bodies of each namespace, for the {@link BodyPacer}s of one port. Thread-safe. */
final class BodyLoad {
    private static final int REFUSED_BYTES_PER_SECOND = 1024 * 1024;
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    /** This fills the log entry that is being replicated, and the next one. */
    private static final int MAX_UNANSWERED_BYTES = 2 * 1024 * 1024;

    private final RateLimiter refused;
    private final Holdings unanswered = new Holdings();

    BodyLoad(LongSupplier clock) {
        refused = new RateLimiter(REFUSED_BYTES_PER_SECOND, clock);
    }

    /** Returns how long the connection that has sent these bytes must wait. */
    Duration addRefused(String namespace, long bytes) {
        return refused.charge(namespace, bytes, MAX_PAUSE);
    }

    /** Counts a body that has arrived whole. A negative amount stands for its answer. */
    synchronized void addUnanswered(String namespace, long bytes) {
        unanswered.add(namespace, bytes);
    }

    synchronized boolean isBacklogged(String namespace) {
        return unanswered.of(namespace) >= MAX_UNANSWERED_BYTES;
    }
}
