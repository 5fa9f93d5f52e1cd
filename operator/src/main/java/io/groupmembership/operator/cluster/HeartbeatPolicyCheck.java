package io.groupmembership.operator.cluster;

import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.crds.Heartbeat;
import io.groupmembership.operator.cluster.plan.ClusterPlan;
import io.groupmembership.operator.cluster.plan.ClusterStep;
import io.groupmembership.protocol.api.Policy;
import java.io.IOException;
import java.util.Objects;

/**
 * Asks the nodes whether they accept {@code spec.heartbeat}. Only they can tell, because it depends on their settings.
 */
final class HeartbeatPolicyCheck {
    private HeartbeatPolicyCheck() {}

    /** Returns Done unless the check fails. It runs last, once the nodes run as the spec requests. */
    static ClusterStep run(GroupMembershipCluster cluster, ClusterObserver.Snapshot snapshot)
            throws InterruptedException {
        if (wasAccepted(cluster)) {
            return new ClusterStep.Done();
        }
        Heartbeat heartbeat = cluster.getSpec().heartbeatOrDefault();
        Policy policy = new Policy(
                heartbeat.intervalMillisOrDefault(), heartbeat.missesOrDefault(), null, null, null, null, null);
        try {
            return new NodeAdminClient(snapshot.http())
                    .checkPolicy(StepExecutor.leaderAddress(snapshot), policy)
                    .<ClusterStep>map(reason -> new ClusterStep.Refuse(
                            "HeartbeatRefused",
                            "spec.heartbeat: " + reason
                                    + ". Settings of the nodes, such as GM_NODE_TIMEOUT, go into spec.env"))
                    .orElseGet(ClusterStep.Done::new);
        } catch (IOException e) {
            return new ClusterStep.Wait(ClusterPlan.APPLYING, "check spec.heartbeat: " + e.getMessage());
        }
    }

    /**
     * Whether an earlier check still holds. The answer changes only with the spec or the nodes, and a change of either
     * ends the condition Ready.
     */
    private static boolean wasAccepted(GroupMembershipCluster cluster) {
        GroupMembershipClusterStatus status = cluster.getStatus();
        return Conditions.holds(status.conditions(), GroupMembershipClusterStatus.READY)
                && Objects.equals(
                        status.observedGeneration(), cluster.getMetadata().getGeneration());
    }
}
