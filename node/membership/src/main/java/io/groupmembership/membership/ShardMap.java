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
