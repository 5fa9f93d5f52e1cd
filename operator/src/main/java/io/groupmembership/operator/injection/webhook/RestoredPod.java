package io.groupmembership.operator.injection.webhook;

import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.placement.ClusterBinding;
import io.groupmembership.operator.injection.placement.ClusterChoice;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.injection.sidecar.MemberOptions;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A pod that is created with its sidecar in place, for a cluster of its own namespace. A restore creates pods before
 * custom resources, so that cluster may not exist yet. And if the namespace has another name now, the sidecar must
 * follow.
 *
 * @param former the cluster that the sidecar was set up for, if that is in another namespace
 * @param warnings shown to the user who creates the pod
 */
public record RestoredPod(ClusterKey cluster, Optional<ClusterKey> former, List<String> warnings) {
    /** Returns empty if the pod can stay as it is, and throws if its cluster does not accept it. */
    static Optional<RestoredPod> of(Pod pod, PodNamespace namespace, List<GroupMembershipCluster> clusters)
            throws AdmissionDeniedException {
        Optional<ClusterKey> own = MemberPod.cluster(pod, namespace.name())
                .filter(key -> key.namespace().equals(namespace.name()));
        boolean awaited =
                own.isPresent() && clusters.stream().map(ClusterKey::of).noneMatch(own.get()::equals);
        if (!awaited) {
            ClusterChoice.of(MemberOptions.cluster(pod), namespace, clusters, Set.of(), ClusterBinding.NONE);
        }
        if (own.isEmpty()) {
            return Optional.empty();
        }
        ClusterKey cluster = own.get();
        Optional<ClusterKey> former =
                MemberPod.sidecarCluster(pod).filter(key -> key.name().equals(cluster.name()) && !key.equals(cluster));
        List<String> warnings = awaited
                ? List.of("GroupMembershipCluster " + cluster + " does not exist: the pod waits for it")
                : List.of();
        return awaited || former.isPresent()
                ? Optional.of(new RestoredPod(cluster, former, warnings))
                : Optional.empty();
    }
}
