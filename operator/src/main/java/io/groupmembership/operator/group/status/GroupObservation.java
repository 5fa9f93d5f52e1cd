package io.groupmembership.operator.group.status;

import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.NamespaceInfo.NamespaceVerdict;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.GroupSummary;
import io.groupmembership.operator.group.sync.PolicyState;
import io.groupmembership.operator.group.sync.ShardObservation;
import io.groupmembership.operator.group.traffic.ServiceBoundCondition;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Everything that is known about a group when its {@link GroupStatusDecision} is made.
 *
 * @param cluster the cluster of the mirror that decides
 * @param group as the nodes last reported it; {@link GroupSummary#NONE} if they don't know it, empty if they have not
 *     been read since the operator started
 * @param token the fencing token of its leader
 * @param roster its members and pods; empty unless the object belongs to this cluster
 * @param problems with its work, the worst first
 * @param hasExpectedPods whether pods should join it in this cluster
 * @param reachability whether the nodes can be read now
 * @param object the object of that name, if there is one
 * @param policy the policy at the nodes, and whether it is what the object requests
 * @param binding the condition of the Service that follows the members; empty if the object names none
 * @param leaderBinding the condition of the Service that follows the leader; empty if the object names none
 * @param shards empty if the object has none, or the nodes were not asked yet
 * @param networkBlock the NetworkPolicy that keeps a pod out, if there is one
 * @param alsoIn other clusters with members in a group of the same name
 * @param createAt the earliest time at which a missing object may be created
 */
public record GroupObservation(
        ClusterKey cluster,
        GroupKey key,
        Optional<GroupSummary> group,
        Optional<Long> token,
        MemberPodSummary roster,
        List<WorkloadProblem> problems,
        boolean hasExpectedPods,
        Reachability reachability,
        Optional<GroupObject> object,
        NamespaceVerdict namespace,
        PolicyState policy,
        Optional<ServiceBoundCondition> binding,
        Optional<ServiceBoundCondition> leaderBinding,
        Optional<ShardObservation> shards,
        Optional<Finding> networkBlock,
        List<ClusterKey> alsoIn,
        Instant createAt,
        Instant now) {
    /** Whether the nodes can be read. */
    public enum Reachability {
        CONNECTED,
        /** The connection was lost a moment ago, so it is too early to report that. */
        INTERRUPTED,
        LOST
    }
}
