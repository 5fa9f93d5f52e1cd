package io.groupmembership.membership.state;

import io.groupmembership.membership.CommandRequest.IdempotencyKey;
import io.groupmembership.membership.Result;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The results of requests with an idempotency key: a request that is sent again gets the same answer and changes
 * nothing. The latest {@value #MAX_WEIGHT} results are kept (a batch of joins counts one for each); the oldest are
 * dropped first.
 */
final class RequestResultCache {
    static final int MAX_WEIGHT = 65_536;

    record Key(long high, long low) {}

    record Stored(long fingerprint, Result result) {
        int weight() {
            return RequestResultCache.weight(result);
        }
    }

    private final Map<Key, Stored> results = new LinkedHashMap<>();
    private int weight;

    /** Returns the earlier answer for the same key; a refusal if the key was used for another request. */
    Optional<Result> find(IdempotencyKey key) {
        Stored stored = results.get(new Key(key.high(), key.low()));
        if (stored == null) {
            return Optional.empty();
        }
        return Optional.of(
                stored.fingerprint == key.fingerprint()
                        ? stored.result
                        : new Result.Refused(Result.Refusal.IDEMPOTENCY_KEY_REUSED, 0));
    }

    void put(IdempotencyKey key, Result result) {
        Stored stored = new Stored(key.fingerprint(), result);
        Stored before = results.put(new Key(key.high(), key.low()), stored);
        weight += stored.weight() - (before == null ? 0 : before.weight());
        while (weight > MAX_WEIGHT && results.size() > 1) {
            Key oldest = results.keySet().iterator().next();
            Stored gone = results.remove(oldest);
            weight -= gone == null ? 0 : gone.weight();
        }
    }

    /** Drops results that a recovery makes invalid: incarnations that no longer belong to anybody, and versions. */
    void forgetUnproven(long provenIncarnation) {
        results.values().removeIf(stored -> isUnproven(stored.result, provenIncarnation));
        weight = results.values().stream().mapToInt(Stored::weight).sum();
    }

    private static boolean isUnproven(Result result, long provenIncarnation) {
        return switch (result) {
            case Result.Joined joined -> joined.incarnation() > provenIncarnation;
            case Result.Revoked revoked -> revoked.incarnation() > provenIncarnation;
            case Result.Joins joins -> joins.results().stream().anyMatch(one -> isUnproven(one, provenIncarnation));
            case Result.Written _ -> true;
            default -> false;
        };
    }

    static int weight(Result result) {
        return result instanceof Result.Joins joins ? 1 + joins.results().size() : 1;
    }

    /** Returns all results, the oldest first. */
    Collection<Map.Entry<Key, Stored>> all() {
        return results.entrySet();
    }
}
