package io.groupmembership.operator.injection;

import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.injection.Refusal.Reason;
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
 *   <li>The cluster of the group's pods. If it takes no more, the pod is refused: in two clusters, a group has two leaders.
 *   <li>The cluster that the Group names.
 *   <li>The namespace's own cluster, or else the only one of other namespaces. If there are several, or if the group has
 *       members in another, the pod is refused. Members don't decide, because a cluster's owner can make them up.
 * </ol>
 */
final class ClusterChoice {
    private static final int LISTED = 8;
    private static final String TO_MOVE = ". To move the group, delete all its pods; another cluster takes new ones "
            + GroupClaims.HOLDS.toSeconds() + " s later at most";

    private ClusterChoice() {}

    /** @param ofPods the clusters of the group's pods */
    static GroupMembershipCluster of(
            Optional<String> asked,
            PodNamespace namespace,
            List<GroupMembershipCluster> clusters,
            Set<ClusterKey> ofPods,
            GroupTies ties)
            throws RefusedException {
        List<GroupMembershipCluster> usable = clusters.stream()
                .filter(cluster -> NamespaceRule.allows(cluster, namespace) && !beingDeleted(cluster))
                .sorted(Comparator.comparing(ClusterKey::of))
                .toList();
        if (asked.isPresent()) {
            GroupMembershipCluster cluster = named(asked.get(), namespace, clusters, usable);
            checkStays(ClusterKey.of(cluster), ofPods);
            return cluster;
        }
        List<GroupMembershipCluster> candidates =
                ofPods.isEmpty() ? forFirstPod(namespace, usable, ties) : among(usable, ofPods::contains);
        if (candidates.isEmpty() && !ofPods.isEmpty()) {
            throw new RefusedException(
                    Reason.GROUP_IN_OTHER_CLUSTER,
                    "the group has pods in cluster " + Collections.min(ofPods) + ", which is deleted or no longer"
                            + " allows namespace " + namespace.name() + TO_MOVE);
        }
        if (candidates.size() == 1) {
            return candidates.getFirst();
        }
        if (usable.isEmpty()) {
            throw new RefusedException(
                    Reason.NO_CLUSTER,
                    "namespace " + namespace.name() + " has no cluster for the pod to join: create a"
                            + " GroupMembershipCluster (" + ApiGroup.API_VERSION
                            + ") in it, or allow the namespace in spec.allowedNamespaces"
                            + " of a cluster in another namespace");
        }
        throw new RefusedException(
                Reason.AMBIGUOUS_CLUSTER,
                "annotation " + MemberPod.CLUSTER_ANNOTATION + " is required to choose between these clusters: "
                        + list(candidates));
    }

    static void checkStays(ClusterKey cluster, Set<ClusterKey> ofPods) throws RefusedException {
        if (!ofPods.isEmpty() && !ofPods.contains(cluster)) {
            throw new RefusedException(
                    Reason.GROUP_IN_OTHER_CLUSTER,
                    "annotation " + MemberPod.CLUSTER_ANNOTATION + " names " + cluster + ", but the group has pods in"
                            + " cluster " + Collections.min(ofPods) + ", and would get two leaders" + TO_MOVE);
        }
    }

    private static List<GroupMembershipCluster> forFirstPod(
            PodNamespace namespace, List<GroupMembershipCluster> usable, GroupTies ties) {
        List<GroupMembershipCluster> named = among(usable, key -> ties.named().equals(Optional.of(key)));
        if (!named.isEmpty()) {
            return named;
        }
        Predicate<ClusterKey> own = key -> key.namespace().equals(namespace.name());
        return among(usable, own).isEmpty()
                ? usable
                : among(usable, own.or(key -> ties.withMembers().equals(Optional.of(key))));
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
            throws RefusedException {
        String field = "annotation " + MemberPod.CLUSTER_ANNOTATION;
        ClusterKey key = ClusterKey.parse(text, namespace.name())
                .orElseThrow(() -> new RefusedException(
                        Reason.INVALID_ANNOTATION,
                        field + " must be NAME or NAMESPACE/NAME of a GroupMembershipCluster, not "
                                + Refusal.quoted(text)));
        GroupMembershipCluster cluster = clusters.stream()
                .filter(each -> ClusterKey.of(each).equals(key))
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        Reason.NO_SUCH_CLUSTER,
                        field + " names " + key + ", but there is no such GroupMembershipCluster; clusters for"
                                + " namespace "
                                + namespace.name() + ": " + list(usable)));
        if (!NamespaceRule.allows(cluster, namespace)) {
            throw new RefusedException(
                    Reason.CLUSTER_NOT_ALLOWED,
                    field + " names " + key + ", but its spec.allowedNamespaces does not allow namespace "
                            + namespace.name() + "; clusters for this namespace: " + list(usable));
        }
        if (beingDeleted(cluster)) {
            throw new RefusedException(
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
                .limit(LISTED)
                .map(ClusterKey::of)
                .map(ClusterKey::toString)
                .collect(Collectors.joining(", "));
        return clusters.size() > LISTED ? some + " and " + (clusters.size() - LISTED) + " more" : some;
    }
}
