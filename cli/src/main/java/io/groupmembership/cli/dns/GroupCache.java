package io.groupmembership.cli.dns;

import io.groupmembership.protocol.Limits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps the groups that clients ask for.
 *
 * <ol>
 *   <li>A query for a group that was not read just now starts a read, and waits for it briefly. So the cost follows the
 *       queries, and a frozen node is noticed at once, unlike with a stream.
 *   <li>If that read is late or fails, the last members are served for a limited time, but no leader. Until a read
 *       succeeds again, queries don't wait.
 *   <li>Anybody can ask for names that don't exist. Those have their own limits, so they can't push out a known group.
 * </ol>
 *
 * <p>Thread-safe.
 */
final class GroupCache implements GroupLookup.Source {
    static final Duration FRESH = Duration.ofMillis(250);
    static final int MAX_NEW_READS = 16;

    private static final int MAX_ABSENT = 1_000;

    /** Before it gets members that are older than this, a query waits this much longer: two nodes may be lost. */
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(2);

    private final GroupLookup.Source nodes;
    private final Duration readTimeout;
    private final Duration maxStaleness;
    private final LongSupplier clockNanos;
    private final Executor threads;

    /** The groups that exist. This map and the next are ordered by last use. */
    private final Map<List<String>, Entry> known = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<List<String>, Entry> absent = new LinkedHashMap<>(16, 0.75f, true);
    private int newReads;

    private static final class Entry {
        GroupLookup last = new GroupLookup.Unknown();
        /** When the read that gave {@link #last} has ended. */
        long readNanos;

        long nextReadNanos;
        boolean failing;
        CompletableFuture<Boolean> read = CompletableFuture.completedFuture(false);
    }

    /** @param readTimeout how long a query waits for a read */
    GroupCache(
            GroupLookup.Source nodes,
            Duration readTimeout,
            Duration maxStaleness,
            LongSupplier clockNanos,
            Executor threads) {
        this.nodes = nodes;
        this.readTimeout = readTimeout;
        this.maxStaleness = maxStaleness;
        this.clockNanos = clockNanos;
        this.threads = threads;
    }

    @Override
    public GroupLookup find(String namespace, String group) {
        Entry entry;
        CompletableFuture<Boolean> read;
        Duration timeout;
        synchronized (this) {
            List<String> name = List.of(namespace, group);
            entry = entry(name);
            if (entry.read.isDone() && clockNanos.getAsLong() - entry.nextReadNanos >= 0) {
                startRead(name, entry);
            }
            read = entry.failing ? CompletableFuture.completedFuture(false) : entry.read.copy();
            boolean isOld = entry.last instanceof GroupLookup.Found
                    && clockNanos.getAsLong() - entry.readNanos > FAILOVER_TIME.toNanos();
            timeout = isOld ? readTimeout.plus(FAILOVER_TIME) : readTimeout;
        }
        boolean isFresh = read.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        return answer(entry, isFresh);
    }

    private Entry entry(List<String> name) {
        Entry entry = known.containsKey(name) ? known.get(name) : absent.get(name);
        if (entry == null) {
            entry = new Entry();
            entry.nextReadNanos = clockNanos.getAsLong();
            store(name, entry);
        }
        return entry;
    }

    private void store(List<String> name, Entry entry) {
        boolean exists = entry.last instanceof GroupLookup.Found;
        Map<List<String>, Entry> entries = exists ? known : absent;
        (exists ? absent : known).remove(name);
        entries.put(name, entry);
        if (entries.size() > (exists ? Limits.GROUPS : MAX_ABSENT)) {
            entries.remove(entries.keySet().iterator().next());
        }
    }

    private void startRead(List<String> name, Entry entry) {
        int counted = entry.last instanceof GroupLookup.Found ? 0 : 1;
        if (newReads + counted > MAX_NEW_READS) {
            entry.read = CompletableFuture.completedFuture(false);
            return;
        }
        newReads += counted;
        entry.read = CompletableFuture.supplyAsync(() -> nodes.find(name.getFirst(), name.getLast()), threads)
                .exceptionally(_ -> new GroupLookup.Unknown())
                .thenApply(result -> onReadFinished(name, entry, result, counted));
    }

    /** Returns whether a node has answered. */
    private synchronized boolean onReadFinished(List<String> name, Entry entry, GroupLookup result, int counted) {
        newReads -= counted;
        entry.nextReadNanos = clockNanos.getAsLong() + FRESH.toNanos();
        entry.failing = result instanceof GroupLookup.Unknown;
        if (!entry.failing) {
            entry.last = result;
            entry.readNanos = clockNanos.getAsLong();
            store(name, entry);
        }
        return !entry.failing;
    }

    private synchronized GroupLookup answer(Entry entry, boolean isFresh) {
        if (isFresh) {
            return entry.last;
        }
        return entry.last instanceof GroupLookup.Found found
                        && clockNanos.getAsLong() - entry.readNanos < maxStaleness.toNanos()
                ? new GroupLookup.Stale(found.endpoints())
                : new GroupLookup.Unknown();
    }
}
