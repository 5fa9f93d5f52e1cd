package io.groupmembership.membership;

import io.groupmembership.protocol.api.ShardTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The owners of a group's shards at one moment. Members are named by incarnation, and 0 stands for none. Immutable. */
public final class ShardMap {
    public static final ShardMap NONE = new ShardMap(ShardSummary.NONE, new long[0], new long[0]);

    private final ShardSummary summary;
    private final long[] owners;
    private final long[] transferees;

    /** Takes ownership of the arrays, without copying them. */
    public ShardMap(ShardSummary summary, long[] owners, long[] transferees) {
        this.summary = summary;
        this.owners = owners;
        this.transferees = transferees;
    }

    public ShardSummary summary() {
        return summary;
    }

    public long owner(int shard) {
        return owners[shard];
    }

    /** Returns the member that is to get the shard once its owner releases it, or 0. */
    public long transferee(int shard) {
        return transferees[shard];
    }

    /**
     * Returns how many shards of each owner are recalled only for balance, by incarnation. The state does not record
     * the reason for a recall, so these are the recalled shards that nothing else forbids their owner to keep.
     */
    public Map<Long, Integer> recalledForBalance() {
        Map<Long, Integer> counts = new HashMap<>();
        if (summary.recalled() == 0 || summary.count() != summary.nextCount()) {
            return counts;
        }
        Map<Long, ShardSummary.Taker> takers = new HashMap<>();
        summary.takers().forEach(taker -> takers.put(taker.member().incarnation(), taker));
        for (int shard = 0; shard < owners.length; shard++) {
            ShardSummary.Taker owner = transferees[shard] == 0 ? null : takers.get(owners[shard]);
            if (owner != null && mayKeep(owner, shard)) {
                counts.merge(owners[shard], 1, Integer::sum);
            }
        }
        return counts;
    }

    private static boolean mayKeep(ShardSummary.Taker owner, int shard) {
        return owner.held() <= owner.capacity()
                && owner.failing().stream().noneMatch(failure -> failure.shard() == shard && failure.avoided());
    }

    /** Converts the map to its form in the API. */
    public ShardTable describe(long nowMillis) {
        Map<Long, List<Integer>> byOwner = new HashMap<>();
        for (int shard = 0; shard < owners.length; shard++) {
            byOwner.computeIfAbsent(owners[shard], _ -> new ArrayList<>()).add(shard);
        }
        return summary.describe(
                nowMillis,
                summary.takers().stream()
                        .map(taker -> new ShardTable.ShardOwner(
                                taker.member().memberId(),
                                taker.member().incarnation(),
                                taker.member().spec().address(),
                                byOwner.getOrDefault(taker.member().incarnation(), List.of()),
                                taker.failures().isEmpty() ? null : taker.failures()))
                        .toList());
    }
}
