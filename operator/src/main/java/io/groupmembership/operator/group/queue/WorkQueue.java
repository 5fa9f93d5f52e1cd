package io.groupmembership.operator.group.queue;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A rate-limited queue of keys whose objects must be written. Each changed key waits here once, however often it
 * changes, and its latest state is written when its turn comes.
 *
 * <ul>
 *   <li>Keys take turns in the order of their first change since their last write; after a write, a key goes to the end
 *       of the queue. Keys that only need a check ({@link #refresh}) come when no changed key waits.
 *   <li>Limits apply to the writes that start within any second ({@link WriteRateLimiter}), to the time between two
 *       writes of one key, and to the writes in progress.
 *   <li>A failed write is retried after a delay that doubles, and does not hold up the others.
 * </ul>
 *
 * <p>Bounded by the number of keys. It has no clock: every method takes the time, in nanoseconds from any origin. Not
 * thread-safe.
 */
public final class WorkQueue<K> {
    /**
     * @param gap the minimum time between the starts of two writes of the same key
     * @param concurrent how many writes may be in progress
     */
    public record Limits(Duration gap, int concurrent) {}

    private static final long SECOND = 1_000_000_000L;
    private static final long INITIAL_BACKOFF_NANOS = SECOND;
    private static final long MAX_BACKOFF_NANOS = 60 * SECOND;
    private static final int MAX_DOUBLINGS = 6;

    private enum State {
        /** Waits for its turn. */
        READY,
        /** Like READY, but after all READY keys. */
        REFRESH,
        /** Must not have a turn before its time. */
        DELAYED,
        /** Like DELAYED, but only needs a check: a change makes it due earlier. */
        RECHECK,
        /** A write is in flight. */
        WRITING,
        /** Was written less than the gap ago, and has not changed since. */
        COOLDOWN
    }

    private static final class Entry<K> {
        private final K key;
        private final long order;
        private State state = State.READY;
        /** When a timed state ends. */
        private long at;
        /** The earliest time of its next write. */
        private long notBefore;

        private boolean refreshOnly;
        private boolean changedMeanwhile;
        private int failures;

        Entry(K key, long order, long now) {
            this.key = key;
            this.order = order;
            this.notBefore = now;
        }
    }

    private final WriteRateLimiter rateLimiter;
    private final Limits limits;
    private final Map<K, Entry<K>> entries = new HashMap<>();
    private final SequencedSet<K> ready = new LinkedHashSet<>();
    private final SequencedSet<K> refreshes = new LinkedHashSet<>();
    private final TreeSet<Entry<K>> timed = new TreeSet<>(
            Comparator.<Entry<K>>comparingLong(entry -> entry.at).thenComparingLong(entry -> entry.order));
    private int inFlight;
    private long nextOrder;

    public WorkQueue(WriteRateLimiter rateLimiter, Limits limits) {
        this.rateLimiter = rateLimiter;
        this.limits = limits;
    }

    /** Marks a key as changed. */
    void markChanged(K key, long now) {
        Entry<K> entry = entries.get(key);
        if (entry == null) {
            queue(enter(key, now), false);
            return;
        }
        entry.refreshOnly = false;
        switch (entry.state) {
            case READY, DELAYED -> {}
            case REFRESH -> {
                refreshes.remove(key);
                queue(entry, false);
            }
            case RECHECK, COOLDOWN -> {
                timed.remove(entry);
                delay(entry, State.DELAYED, entry.notBefore);
                promote(now);
            }
            case WRITING -> entry.changedMeanwhile = true;
        }
    }

    /** Marks a key for a check with low priority, because something that affects many keys has changed. */
    void refresh(K key, long now) {
        Entry<K> entry = entries.get(key);
        if (entry == null) {
            queue(enter(key, now), true);
            return;
        }
        switch (entry.state) {
            case READY, REFRESH, DELAYED -> {}
            case RECHECK, COOLDOWN -> {
                timed.remove(entry);
                entry.refreshOnly = true;
                delay(entry, State.DELAYED, entry.notBefore);
                promote(now);
            }
            case WRITING -> {
                entry.refreshOnly = !entry.changedMeanwhile;
                entry.changedMeanwhile = true;
            }
        }
    }

    /** Schedules a check for a later time, unless something happens before. */
    void scheduleRecheck(K key, long at, long now) {
        Entry<K> entry = entries.get(key);
        if (entry == null) {
            entry = enter(key, now);
        } else if (entry.state == State.COOLDOWN) {
            timed.remove(entry);
        } else {
            return;
        }
        delay(entry, State.RECHECK, Math.max(at, entry.notBefore));
    }

    /**
     * The key whose turn it is, if a write may start now. It keeps the turn until {@link #skip} or {@link #tryBegin}.
     */
    Optional<K> peek(long now) {
        promote(now);
        if (inFlight >= limits.concurrent() || rateLimiter.nextPermitAt() > now) {
            return Optional.empty();
        }
        if (!ready.isEmpty()) {
            return Optional.of(ready.getFirst());
        }
        return refreshes.isEmpty() ? Optional.empty() : Optional.of(refreshes.getFirst());
    }

    /** Ends the turn without a write. */
    void skip(K key) {
        entry(key, State.READY, State.REFRESH);
        ready.remove(key);
        refreshes.remove(key);
        entries.remove(key);
    }

    /** Starts the write of the key that has the turn; false if others have used up the limit for this second. */
    boolean tryBegin(K key, long now) {
        Entry<K> entry = entry(key, State.READY, State.REFRESH);
        if (!rateLimiter.tryAcquire(now)) {
            return false;
        }
        ready.remove(key);
        refreshes.remove(key);
        entry.state = State.WRITING;
        entry.changedMeanwhile = false;
        entry.refreshOnly = false;
        entry.notBefore = now + limits.gap().toNanos();
        inFlight++;
        return true;
    }

    /** The write succeeded. */
    void complete(K key, long now) {
        Entry<K> entry = entry(key, State.WRITING);
        inFlight--;
        entry.failures = 0;
        delay(entry, entry.changedMeanwhile ? State.DELAYED : State.COOLDOWN, entry.notBefore);
        promote(now);
    }

    /** The write succeeded, but the gap does not apply to it, and another write is due. */
    void completeAndRequeue(K key, long now) {
        Entry<K> entry = entry(key, State.WRITING);
        entry.notBefore = now;
        entry.changedMeanwhile = true;
        complete(key, now);
    }

    /** The write failed: it is retried, after a longer delay each time. */
    void fail(K key, long now) {
        Entry<K> entry = entry(key, State.WRITING);
        inFlight--;
        long delay = Math.min(INITIAL_BACKOFF_NANOS << Math.min(entry.failures, MAX_DOUBLINGS), MAX_BACKOFF_NANOS);
        entry.failures++;
        delay(entry, State.DELAYED, Math.max(entry.notBefore, now + delay));
        promote(now);
    }

    /** Retries failed writes now, because their cause is gone. */
    void retryAll(long now) {
        List<Entry<K>> failed = timed.stream()
                .filter(entry -> entry.state == State.DELAYED && entry.failures > 0)
                .toList();
        for (Entry<K> entry : failed) {
            timed.remove(entry);
            entry.failures = 0;
            delay(entry, State.DELAYED, entry.notBefore);
        }
        promote(now);
    }

    /**
     * When {@link #peek} may next return a key; never if nothing waits, or if the limit of writes in progress is
     * reached.
     */
    long nextTurnAt(long now) {
        promote(now);
        long next = timed.isEmpty() ? Long.MAX_VALUE : timed.first().at;
        if (inFlight < limits.concurrent() && !(ready.isEmpty() && refreshes.isEmpty())) {
            next = Math.min(next, Math.max(now, rateLimiter.nextPermitAt()));
        }
        return next;
    }

    /** How many keys wait for their turn. */
    int waiting() {
        return ready.size()
                + refreshes.size()
                + (int) timed.stream()
                        .filter(entry -> entry.state == State.DELAYED)
                        .count();
    }

    private Entry<K> enter(K key, long now) {
        Entry<K> entry = new Entry<>(key, nextOrder++, now);
        entries.put(key, entry);
        return entry;
    }

    private Entry<K> entry(K key, State... allowed) {
        @Nullable Entry<K> entry = entries.get(key);
        if (entry != null) {
            for (State state : allowed) {
                if (entry.state == state) {
                    return entry;
                }
            }
        }
        throw new IllegalStateException(key + " has no turn");
    }

    private void queue(Entry<K> entry, boolean refresh) {
        entry.state = refresh ? State.REFRESH : State.READY;
        (refresh ? refreshes : ready).add(entry.key);
    }

    private void delay(Entry<K> entry, State state, long until) {
        entry.state = state;
        entry.at = until;
        timed.add(entry);
    }

    /** Queues the delayed keys whose time has come, and forgets the resting ones. */
    private void promote(long now) {
        for (Iterator<Entry<K>> due = timed.iterator(); due.hasNext(); ) {
            Entry<K> entry = due.next();
            if (entry.at > now) {
                return;
            }
            due.remove();
            if (entry.state == State.COOLDOWN) {
                entries.remove(entry.key);
            } else {
                queue(entry, entry.refreshOnly);
            }
        }
    }
}
