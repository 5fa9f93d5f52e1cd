package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The wanted state of a group. It has no defaults here: absent values come from the group's cluster.
 *
 * @param clusterRef the cluster that the group belongs to; defaults to the cluster that its members join
 * @param maxMembers how many members the group may have; defaults to the limit of the nodes
 * @param service the name of a Service, without a selector, whose endpoints are the group's members
 * @param leaderService the name of another such Service, whose only endpoint is the group's leader
 * @param shards if absent, the group's shards stay as they are
 * @param preempt whether a member with a higher priority takes the lead back
 * @param outlastSeconds how long work goes on while all nodes are down. It takes the place of the heartbeat
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record GroupSpec(
        @Nullable ClusterRef clusterRef,
        @Nullable Heartbeat heartbeat,
        @Nullable Integer maxMembers,
        @Nullable String service,
        @Nullable String leaderService,
        @Nullable ShardsSpec shards,
        @Nullable Boolean preempt,
        @Nullable Integer outlastSeconds) {
    public static final GroupSpec EMPTY = new GroupSpec(null, null, null, null, null, null, null, null);

    public GroupSpec withClusterRef(@Nullable ClusterRef value) {
        return new GroupSpec(value, heartbeat, maxMembers, service, leaderService, shards, preempt, outlastSeconds);
    }

    /** The heartbeat of this group, with missing values from its cluster. */
    public Heartbeat heartbeatIn(GroupMembershipClusterSpec cluster) {
        return heartbeat == null ? cluster.heartbeatOrDefault() : heartbeat.orElse(cluster.heartbeatOrDefault());
    }
}
