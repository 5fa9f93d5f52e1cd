package io.groupmembership.protocol.api;

import io.groupmembership.protocol.ShardHash;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The shards of a group. Owners are a hint: they may have changed by the time a request arrives.
 *
 * @param count 0 if the group has no shards
 * @param nextCount the count that applies once all owners have released their shards; null unless it is changing
 * @param owned how many have an owner
 * @param moving how many of the owned shards are recalled
 * @param takers how many members can get shards
 * @param least the fewest shards that a taker has
 * @param most the most shards that a taker has
 * @param problem why shards have no owner, or don't move; null if all is well
 * @param owners the members and their shards, in join order, including takers without a shard; null if they were not
 *     requested. They are a hint, and may have changed by the time a request arrives
 * @param failing names a shard whose command keeps failing, or has failed before it moved; null if there is none
 */
public record ShardTable(
        int count,
        @Nullable Integer nextCount,
        int owned,
        int moving,
        int takers,
        int least,
        int most,
        @Nullable ShardProblem problem,
        @Nullable List<ShardOwner> owners,
        @Nullable String failing) {
    public ShardTable(
            int count,
            @Nullable Integer nextCount,
            int owned,
            int moving,
            int takers,
            int least,
            int most,
            @Nullable ShardProblem problem,
            @Nullable List<ShardOwner> owners) {
        this(count, nextCount, owned, moving, takers, least, most, problem, owners, null);
    }
    /**
     * Why shards have no owner, or don't move.
     *
     * @param reason NoTakers, AtCapacity, Stuck, Resizing or Assigning
     */
    public record ShardProblem(String reason, String detail) {}

    /**
     * A member and its shards, in ascending order.
     *
     * @param failures null if there are none
     */
    public record ShardOwner(
            String memberId,
            long incarnation,
            String address,
            List<Integer> shards,
            @Nullable List<ShardFailure> failures) {
        public ShardOwner(String memberId, long incarnation, String address, List<Integer> shards) {
            this(memberId, incarnation, address, shards, null);
        }
    }

    /** Empty if the key's shard has no owner, or the group has no shards. */
    public Optional<ShardOwner> ownerOf(String key) {
        if (count == 0 || owners == null) {
            return Optional.empty();
        }
        int shard = ShardHash.shardOf(key, count);
        return owners.stream()
                .filter(owner -> Collections.binarySearch(owner.shards(), shard) >= 0)
                .findFirst();
    }
}
