package io.groupmembership.protocol.lease;

import io.groupmembership.protocol.api.ShardFailure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The shards that the nodes have on record for one member.
 *
 * @param position the log position of this state; a list with a larger one is newer
 * @param count how many shards the group has
 * @param capacity how many shards the member takes at most
 * @param recalled the shards that it still owns, but should release
 * @param failures the failures that the member has reported; null from a node of 0.6.0 below format level 8
 */
public record ShardList(
        long position,
        int count,
        int capacity,
        List<Grant> kept,
        List<Grant> recalled,
        @Nullable List<ShardFailure> failures) {
    public static final ShardList NONE = new ShardList(-1, 0, 0, List.of(), List.of(), null);
}
