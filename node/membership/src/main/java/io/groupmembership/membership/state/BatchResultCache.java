package io.groupmembership.membership.state;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Result;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The results of batches that their origin may send again, so that a batch that reaches the log twice is applied once
 * (Ongaro's dissertation, section 6.3). They are part of the replicated state, so they survive snapshots and restarts.
 *
 * <p>An origin is one run of a node's process. It reports its lowest pending batch, and results below that are dropped.
 * The {@value #MAX_ORIGINS} most recently active origins are kept. A dead node can't report that its last batches are
 * done: if there are more than {@value #MAX_RESULTS} results in all, those of the least recently active origins are
 * dropped. If a batch without results is sent again, it is refused, never applied twice.
 */
final class BatchResultCache {
    static final int MAX_ORIGINS = 64;

    /** The maximum number of batches kept for one origin, which is more than it may have in flight. */
    static final int MAX_BATCHES_PER_ORIGIN = 4_096;

    /** The maximum number of results kept, which is more than all live origins may have in flight together. */
    static final int MAX_RESULTS = 1_000_000;

    /** The origins by id, with the least recently active first. */
    private final Map<Long, Origin> origins = new LinkedHashMap<>();

    private long count;

    /** The data of one origin. */
    static final class Origin {
        private long lowestPending;
        private final TreeMap<Long, List<Result>> results = new TreeMap<>();

        long lowestPending() {
            return lowestPending;
        }

        Map<Long, List<Result>> results() {
            return results;
        }
    }

    /**
     * Returns the results of an earlier copy of this batch.
     *
     * @return the results; refusals if the origin had given up the batch; empty if this is the first copy
     */
    Optional<List<Result>> find(Batch batch) {
        Origin origin = origins.get(batch.origin());
        if (origin == null) {
            return Optional.empty();
        }
        List<Result> results = origin.results.get(batch.sequence());
        if (results != null) {
            return Optional.of(results);
        }
        if (batch.sequence() < origin.lowestPending) {
            Result givenUp = new Result.Refused(Result.Refusal.GIVEN_UP, 0);
            return Optional.of(batch.requests().stream().map(r -> givenUp).toList());
        }
        return Optional.empty();
    }

    void put(Batch batch, List<Result> results) {
        restore(batch.origin(), batch.lowestPending(), Map.of(batch.sequence(), results));
    }

    /** Adds data of an origin, which becomes the most recently active one. */
    void restore(long originId, long lowestPending, Map<Long, List<Result>> results) {
        Origin known = origins.remove(originId);
        Origin origin = known == null ? new Origin() : known;
        origins.put(originId, origin);
        results.forEach((sequence, ofBatch) -> {
            List<Result> before = origin.results.put(sequence, ofBatch);
            count += weight(ofBatch) - (before == null ? 0 : weight(before));
        });
        forget(origin, lowestPending);
        while (origin.results.size() > MAX_BATCHES_PER_ORIGIN) {
            forget(origin, origin.results.firstKey() + 1);
        }
        if (origins.size() > MAX_ORIGINS) {
            Long oldest = origins.keySet().iterator().next();
            forget(origins.get(oldest), Long.MAX_VALUE);
            origins.remove(oldest);
        }
        if (count > MAX_RESULTS) {
            evictInactive(origin);
        }
    }

    private void evictInactive(Origin active) {
        for (Origin inactive : origins.values()) {
            if (count > MAX_RESULTS && inactive != active && !inactive.results.isEmpty()) {
                forget(inactive, inactive.results.lastKey() + 1);
            }
        }
    }

    private void forget(@Nullable Origin origin, long below) {
        if (origin == null) {
            return;
        }
        origin.lowestPending = Math.max(origin.lowestPending, below);
        Map<Long, List<Result>> done = origin.results.headMap(origin.lowestPending);
        for (List<Result> results : done.values()) {
            count -= weight(results);
        }
        done.clear();
    }

    /** Drops all origins, after all of them have ended. */
    void clear() {
        origins.clear();
        count = 0;
    }

    private static long weight(List<Result> results) {
        long weight = 1;
        for (Result result : results) {
            weight += RequestResultCache.weight(result);
        }
        return weight;
    }

    /** Returns all origins, the least recently active first. */
    Collection<Map.Entry<Long, Origin>> all() {
        return origins.entrySet();
    }
}
