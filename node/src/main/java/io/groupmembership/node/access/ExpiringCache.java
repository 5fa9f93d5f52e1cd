package io.groupmembership.node.access;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of asynchronous lookups until they expire. Concurrent lookups of one key share a single call.
 *
 * <p>Positive results are kept apart from negative and pending ones, so that a flood of invalid keys can't evict them.
 * Each of the two parts has a size limit, beyond which its oldest entries are dropped.
 */
public final class ExpiringCache<K, V> {
    private static final class Entry<V> {
        private final CompletableFuture<V> answer;
        private long expiryNanos;

        Entry(CompletableFuture<V> answer) {
            this.answer = answer;
        }
    }

    private final Map<K, Entry<V>> positive;
    private final Map<K, Entry<V>> others;
    private final Function<V, Boolean> isPositive;
    private final Function<V, Duration> timeToLive;
    private final LongSupplier clock;

    /**
     * @param maxEntries the limit for each kind of answer
     * @param clock returns the time in nanoseconds
     */
    public ExpiringCache(
            int maxEntries, Function<V, Boolean> isPositive, Function<V, Duration> timeToLive, LongSupplier clock) {
        this.positive = bounded(maxEntries);
        this.others = bounded(maxEntries);
        this.isPositive = isPositive;
        this.timeToLive = timeToLive;
        this.clock = clock;
    }

    private static <A, B> Map<A, B> bounded(int maxEntries) {
        return new LinkedHashMap<>() {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<A, B> eldest) {
                return size() > maxEntries;
            }
        };
    }

    /**
     * Returns the cached or pending result, or else calls the loader.
     *
     * @param loader returns a future that never fails
     */
    public CompletableFuture<V> get(K key, Supplier<CompletableFuture<V>> loader) {
        CompletableFuture<V> result = new CompletableFuture<>();
        Entry<V> pending = new Entry<>(result);
        synchronized (this) {
            @Nullable Entry<V> known = positive.get(key);
            if (known == null) {
                known = others.get(key);
            }
            if (known != null && (!known.answer.isDone() || clock.getAsLong() - known.expiryNanos < 0)) {
                return known.answer;
            }
            positive.remove(key);
            others.remove(key);
            others.put(key, pending);
        }
        // load outside the lock, because the future may complete at once
        var _ = loader.get().thenAccept(answer -> {
            store(key, pending, answer);
            result.complete(answer);
        });
        return result;
    }

    private synchronized void store(K key, Entry<V> entry, V answer) {
        entry.expiryNanos = clock.getAsLong() + timeToLive.apply(answer).toNanos();
        if (isPositive.apply(answer)) {
            others.remove(key, entry);
            positive.put(key, entry);
        }
    }

    synchronized int size() {
        return positive.size() + others.size();
    }
}
