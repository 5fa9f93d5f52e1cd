package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.cluster.manifests.HeartbeatSecret;
import io.groupmembership.operator.cluster.manifests.NodeManifests;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.cluster.plan.ClusterStep;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The existing objects that have the names which a cluster needs. {@link OwnershipGuard} guards each write. This looks
 * at all of them first, so that a cluster that can't be completed gets nothing, and the user learns of every obstacle
 * at once.
 */
record NameConflicts(GroupMembershipCluster cluster, List<HasMetadata> objects) {
    static final String NAME_TAKEN = "NameTaken";

    static NameConflicts read(KubernetesClient kubernetes, GroupMembershipCluster cluster, NodeManifests manifests) {
        return new NameConflicts(
                cluster,
                manifests
                        .allNamedObjects()
                        .flatMap(object ->
                                Stream.ofNullable(kubernetes.resource(object).get()))
                        .toList());
    }

    /**
     * Waits if an object belongs to a deleted cluster with the same name. Kubernetes will soon delete such an object,
     * even if it is used again.
     */
    Optional<ClusterStep.Wait> awaitFormerCluster() {
        return objects.stream()
                .filter(this::isOfFormerCluster)
                .findFirst()
                .map(object -> new ClusterStep.Wait(
                        "FormerCluster",
                        "waiting for Kubernetes to delete " + OwnershipGuard.name(object)
                                + " of the previous cluster with this name"));
    }

    private boolean isOfFormerCluster(HasMetadata object) {
        return object.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getKind().equals(cluster.getKind())
                        && owner.getName().equals(cluster.getMetadata().getName())
                        && !owner.getUid().equals(cluster.getMetadata().getUid()));
    }

    /** Returns a refusal that lists the objects that are not ours, or empty if there are none. */
    Optional<ClusterStep.Refuse> refusal() {
        List<String> taken = objects.stream()
                .filter(object -> !OwnershipGuard.isOurs(object) && !isUserProvidedSecret(object))
                .map(OwnershipGuard::name)
                .toList();
        if (taken.isEmpty()) {
            return Optional.empty();
        }
        String them = taken.size() == 1 ? "it" : "them";
        return Optional.of(new ClusterStep.Refuse(
                NAME_TAKEN,
                "the operator has not created " + String.join(", ", taken) + ", and leaves " + them
                        + " alone: give the cluster another name, or delete " + them + ". The label "
                        + OwnershipGuard.LABEL
                        + " hands an object over, to be overwritten and deleted with the cluster"));
    }

    /** The operator only reads the heartbeat secret and the identity, so a user may provide them. */
    private boolean isUserProvidedSecret(HasMetadata object) {
        ClusterNames names = ClusterNames.of(ClusterKey.of(cluster));
        String name = object.getMetadata().getName();
        return object instanceof Secret secret
                && ((name.equals(names.heartbeatSecret()) && secret.getData().containsKey(HeartbeatSecret.KEY))
                        || (name.equals(names.identitySecret(0))
                                && secret.getData().containsKey("clusterId")));
    }
}
