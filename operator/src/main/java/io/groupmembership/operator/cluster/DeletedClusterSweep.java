package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.certificate.ClusterCertificates;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans up after deleted clusters, even if they were deleted while no operator was running. Kubernetes deletes the
 * objects that a cluster owns, but a cluster can't own objects outside its namespace. A finalizer would work too, but
 * then clusters could not be deleted once the operator is uninstalled.
 */
public final class DeletedClusterSweep {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedClusterSweep.class);

    private final KubernetesClient kubernetes;
    private final WatchedNamespaces watched;
    private final Supplier<Set<ClusterKey>> known;
    private final Consumer<ClusterKey> forget;

    /**
     * @param known the clusters for which this process keeps state
     * @param forget drops that state
     */
    public DeletedClusterSweep(
            KubernetesClient kubernetes,
            WatchedNamespaces watched,
            Supplier<Set<ClusterKey>> known,
            Consumer<ClusterKey> forget) {
        this.kubernetes = kubernetes;
        this.watched = watched;
        this.known = known;
        this.forget = forget;
    }

    /** Asks the API server which clusters there are. */
    public static Set<ClusterKey> existing(KubernetesClient kubernetes, WatchedNamespaces watched) {
        return watched.ofClusters().list(kubernetes.resources(GroupMembershipCluster.class), all -> all).stream()
                .map(ClusterKey::of)
                .collect(Collectors.toSet());
    }

    /** Call this regularly, on a thread that may wait for the API server. */
    public void sweep() {
        // read these before the clusters: a cluster that is created in between has nothing here yet
        Set<ClusterKey> gone = new HashSet<>(known.get());
        List<ClusterRoleBinding> bindings = kubernetes
                .rbac()
                .clusterRoleBindings()
                .withLabel(ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR)
                .list()
                .getItems();
        List<RoleBinding> podReaderBindings = watched.list(
                kubernetes.rbac().roleBindings(), all -> all.withLabel(ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR));
        List<ConfigMap> bundles = ClusterCertificates.bundles(kubernetes, watched);
        Set<ClusterKey> existing = existing(kubernetes, watched);

        gone.removeAll(existing);
        gone.forEach(forget);
        Set<String> bound = bindings.stream()
                .map(binding -> binding.getMetadata().getName())
                .collect(Collectors.toSet());
        delete(
                named(bindings, ClusterNames.REVIEWER_ROLE + ":"),
                existing,
                key -> ClusterNames.of(key).reviewerBinding());
        // the binding of an older operator is needed until this operator has created its own
        delete(
                named(bindings, ClusterNames.LEGACY_ROLE + ":"),
                existing,
                key -> bound.contains(ClusterNames.of(key).reviewerBinding())
                        ? ""
                        : ClusterNames.of(key).legacyBinding());
        delete(
                named(podReaderBindings, ClusterNames.POD_READER_ROLE + "."),
                existing,
                key -> ClusterNames.of(key).podReaderBinding());
        delete(bundles, existing, key -> ClusterCertificates.bundleName(key.namespace(), key.name()));
    }

    private <T extends HasMetadata> List<T> named(List<T> objects, String prefix) {
        return objects.stream()
                .filter(object -> watched.containsClusterOf(object.getMetadata().getName(), prefix))
                .toList();
    }

    private void delete(
            Collection<? extends HasMetadata> objects, Set<ClusterKey> existing, Function<ClusterKey, String> name) {
        Set<String> needed = existing.stream().map(name).collect(Collectors.toSet());
        for (HasMetadata object : objects) {
            if (!needed.contains(object.getMetadata().getName()) && OwnershipGuard.isOurs(object)) {
                OwnershipGuard.delete(kubernetes, object);
                LOG.info(
                        "deleted {} {}: its cluster no longer exists",
                        object.getKind(),
                        object.getMetadata().getName());
            }
        }
    }
}
