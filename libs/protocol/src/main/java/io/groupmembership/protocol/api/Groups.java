package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** All groups of the cluster, by namespace and name. */
public record Groups(List<Group> groups) {
    /**
     * One group: its view number, its number of members, its leader, and the time of its last change (RFC 3339, UTC).
     *
     * @param shards the group's shards without their owners; null if it has none
     */
    public record Group(
            String namespace,
            String group,
            long view,
            int members,
            @Nullable String leader,
            String changedAt,
            @Nullable ShardTable shards) {}
}
