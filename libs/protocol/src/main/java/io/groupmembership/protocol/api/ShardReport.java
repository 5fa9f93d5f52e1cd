package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an agent tells the nodes about its member's shards.
 *
 * @param capacity how many shards the member takes at most
 */
public record ShardReport(
        @Nullable Integer capacity, @Nullable List<@Nullable Released> released) {
    /** A shard on which the application no longer works. */
    public record Released(
            @Nullable Integer shard, @Nullable Long token) {}
}
