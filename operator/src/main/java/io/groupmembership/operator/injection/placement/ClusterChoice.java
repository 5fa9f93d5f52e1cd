package io.groupmembership.operator.injection.placement;

import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses a pod's cluster, among those that allow its namespace and are not being deleted. The first rule that applies
 * decides:
 *
 * <ol>
 *   <li>The cluster in the pod's annotation, unless the group has pods in another one.
 *   <li>The cluster of the group's pods. If it takes no more, the pod is refused: in two clusters, a group has two
 *       leaders.
 *   <li>The cluster that the Group names.
 *   <li>The namespace's own cluster, or else the only one of other namespaces. If there are several, or if the group
 *       has members in another, the pod is refused. Members don't decide, because a cluster's owner can make them up.
 * </ol>
 */
public final class ClusterChoice {
    private static final int MAX_LISTED = 8;
    private static final String HOW_TO_MOVE =
            ". To move the group, delete all its pods; another cluster takes new ones "
                    + PlacementLeases.LEASE_DURATION.toSeconds() + " s later at most";

    private ClusterChoice() {}

    /** @param clustersOfPods the clusters of the group's pods */
    public static GroupMembershipCluster of(
            Optional<String> requested,
            PodNamespace namespace,
            List<GroupMembershipCluster> clusters,
            Set<ClusterKey> clustersOfPods,
            ClusterBinding binding)
            throws AdmissionDeniedException {
        List<GroupMembershipCluster> usable = clusters.stream()
                .filter(cluster -> AllowedNamespacesRule.allows(cluster, namespace) && !beingDeleted(cluster))
                .sorted(Comparator.comparing(ClusterKey::of))
                .toList();
        if (requested.isPresent()) {
            GroupMembershipCluster cluster = named(requested.get(), namespace, clusters, usable);
            checkSameCluster(ClusterKey.of(cluster), clustersOfPods);
            return cluster;
        }
        List<GroupMembershipCluster> candidates = clustersOfPods.isEmpty()
                ? forFirstPod(namespace, usable, binding)
                : among(usable, clustersOfPods::contains);
        if (candidates.isEmpty() && !clustersOfPods.isEmpty()) {
            throw new AdmissionDeniedException(
                    Reason.GROUP_IN_OTHER_CLUSTER,
                    "the group has pods in cluster " + Collections.min(clustersOfPods)
                            + ", which is deleted or no longer" + " allows namespace " + namespace.name()
                            + HOW_TO_MOVE);
        }
        if (candidates.size() == 1) {
            return candidates.getFirst();
        }
        if (usable.isEmpty()) {
            throw new AdmissionDeniedException(
                    Reason.NO_CLUSTER,
                    "namespace " + namespace.name() + " has no cluster for the pod to join: create a"
                            + " GroupMembershipCluster (" + ApiGroup.API_VERSION
                            + ") in it, or allow the namespace in spec.allowedNamespaces"
                            + " of a cluster in another namespace");
        }
        throw new AdmissionDeniedException(
                Reason.AMBIGUOUS_CLUSTER,
                "annotation " + MemberPod.CLUSTER_ANNOTATION + " is required to choose between these clusters: "
                        + list(candidates));
    }

    public static void checkSameCluster(ClusterKey cluster, Set<ClusterKey> clustersOfPods)
            throws AdmissionDeniedException {
        if (!clustersOfPods.isEmpty() && !clustersOfPods.contains(cluster)) {
            throw new AdmissionDeniedException(
                    Reason.GROUP_IN_OTHER_CLUSTER,
                    "annotation " + MemberPod.CLUSTER_ANNOTATION + " names " + cluster + ", but the group has pods in"
                            + " cluster " + Collections.min(clustersOfPods) + ", and would get two leaders"
                            + HOW_TO_MOVE);
        }
    }

    private static List<GroupMembershipCluster> forFirstPod(
            PodNamespace namespace, List<GroupMembershipCluster> usable, ClusterBinding binding) {
        List<GroupMembershipCluster> named =
                among(usable, key -> binding.named().equals(Optional.of(key)));
        if (!named.isEmpty()) {
            return named;
        }
        Predicate<ClusterKey> own = key -> key.namespace().equals(namespace.name());
        return among(usable, own).isEmpty()
                ? usable
                : among(usable, own.or(key -> binding.withMembers().equals(Optional.of(key))));
    }

    private static List<GroupMembershipCluster> among(
            List<GroupMembershipCluster> clusters, Predicate<ClusterKey> wanted) {
        return clusters.stream()
                .filter(cluster -> wanted.test(ClusterKey.of(cluster)))
                .toList();
    }

    private static GroupMembershipCluster named(
            String text,
            PodNamespace namespace,
            List<GroupMembershipCluster> clusters,
            List<GroupMembershipCluster> usable)
            throws AdmissionDeniedException {
        String field = "annotation " + MemberPod.CLUSTER_ANNOTATION;
        ClusterKey key = ClusterKey.parse(text, namespace.name())
                .orElseThrow(() -> new AdmissionDeniedException(
                        Reason.INVALID_ANNOTATION,
                        field + " must be NAME or NAMESPACE/NAME of a GroupMembershipCluster, not "
                                + AdmissionDenial.quoted(text)));
        GroupMembershipCluster cluster = clusters.stream()
                .filter(each -> ClusterKey.of(each).equals(key))
                .findFirst()
                .orElseThrow(() -> new AdmissionDeniedException(
                        Reason.NO_SUCH_CLUSTER,
                        field + " names " + key + ", but there is no such GroupMembershipCluster; clusters for"
                                + " namespace "
                                + namespace.name() + ": " + list(usable)));
        if (!AllowedNamespacesRule.allows(cluster, namespace)) {
            throw new AdmissionDeniedException(
                    Reason.CLUSTER_NOT_ALLOWED,
                    field + " names " + key + ", but its spec.allowedNamespaces does not allow namespace "
                            + namespace.name() + "; clusters for this namespace: " + list(usable));
        }
        if (beingDeleted(cluster)) {
            throw new AdmissionDeniedException(
                    Reason.CLUSTER_BEING_DELETED, field + " names " + key + ", which is being deleted");
        }
        return cluster;
    }

    private static boolean beingDeleted(GroupMembershipCluster cluster) {
        return cluster.getMetadata().getDeletionTimestamp() != null;
    }

    private static String list(List<GroupMembershipCluster> clusters) {
        if (clusters.isEmpty()) {
            return "none";
        }
        String some = clusters.stream()
                .limit(MAX_LISTED)
                .map(ClusterKey::of)
                .map(ClusterKey::toString)
                .collect(Collectors.joining(", "));
        return clusters.size() > MAX_LISTED ? some + " and " + (clusters.size() - MAX_LISTED) + " more" : some;
    }
}
