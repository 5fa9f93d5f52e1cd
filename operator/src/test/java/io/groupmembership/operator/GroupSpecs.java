package io.groupmembership.operator;

import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.Heartbeat;
import org.jspecify.annotations.Nullable;

/** Copies a group's spec with some fields changed. */
public final class GroupSpecs {
    private GroupSpecs() {}

    public static GroupSpec withHeartbeat(GroupSpec spec, Heartbeat heartbeat) {
        return new GroupSpec(
                spec.clusterRef(),
                heartbeat,
                spec.maxMembers(),
                spec.service(),
                spec.leaderService(),
                spec.shards(),
                spec.preempt(),
                spec.outlastSeconds());
    }

    public static GroupSpec withMaxMembers(GroupSpec spec, int maxMembers) {
        return new GroupSpec(
                spec.clusterRef(),
                spec.heartbeat(),
                maxMembers,
                spec.service(),
                spec.leaderService(),
                spec.shards(),
                spec.preempt(),
                spec.outlastSeconds());
    }

    public static GroupSpec withServices(GroupSpec spec, String service, @Nullable String leaderService) {
        return new GroupSpec(
                spec.clusterRef(),
                spec.heartbeat(),
                spec.maxMembers(),
                service,
                leaderService,
                spec.shards(),
                spec.preempt(),
                spec.outlastSeconds());
    }
}
