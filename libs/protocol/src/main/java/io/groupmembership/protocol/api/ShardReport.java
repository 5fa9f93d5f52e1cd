package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an agent tells the nodes about its member's shards.
 *
 * @param capacity how many shards the member takes at most
 * @param failures all of the member's failing shards, which replace the earlier ones; null to leave those as they are
 */
public record ShardReport(
        @Nullable Integer capacity,
        @Nullable List<@Nullable Released> released,
        @Nullable List<@Nullable FailedShard> failures) {

    /** A {@link ShardFailure} that has not been validated. */
    public record FailedShard(
            @Nullable Integer shard,
            @Nullable Integer exitCode,
            @Nullable Boolean avoided) {}

    /** A shard on which the application no longer works. */
    public record Released(
            @Nullable Integer shard, @Nullable Long token) {}
}
