package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.kubernetes.ApiError;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.PodInfo;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the RoleBindings that let a cluster's nodes read pods. It does so only in namespaces that have members,
 * because anyone who may create pods in the namespace of a cluster can use the service account of its nodes.
 * {@link DeletedClusterSweep} removes the right again.
 */
public final class PodReaderBindings {
    private static final Logger LOG = LoggerFactory.getLogger(PodReaderBindings.class);

    private final KubernetesClient kubernetes;
    private final PodCache pods;
    private final LastAppliedCache applied = new LastAppliedCache(System::nanoTime);

    /** Why the last attempt failed. */
    private final Map<Scope, String> failures = new ConcurrentHashMap<>();

    public PodReaderBindings(KubernetesClient kubernetes, PodCache pods) {
        this.kubernetes = kubernetes;
        this.pods = pods;
    }

    private record Scope(ClusterKey cluster, String namespace) {}

    /** Call this every second, because the first pod in a namespace can join only after a sweep. */
    public void sweep(Predicate<ClusterKey> isKnown) {
        Set<Scope> scopes = pods.all()
                // nothing can be created in a namespace that is being deleted
                .filter(pod -> !pod.status().terminating())
                .flatMap(pod -> scope(pod).stream())
                .filter(scope -> isKnown.test(scope.cluster())
                        && !scope.cluster().namespace().equals(scope.namespace()))
                .collect(Collectors.toSet());
        failures.keySet().retainAll(scopes);
        scopes.forEach(this::apply);
    }

    /** Returns a warning about the namespaces in which this cluster's binding could not be written. */
    public Optional<ClusterWarning> warning(ClusterKey cluster) {
        return ClusterWarning.of(
                "PodsNotReadable",
                failures.entrySet().stream()
                        .filter(failure -> failure.getKey().cluster().equals(cluster))
                        .map(Map.Entry::getValue)
                        .sorted()
                        .toList());
    }

    private static Optional<Scope> scope(PodInfo pod) {
        return pod.cluster().map(cluster -> new Scope(cluster, pod.namespace()));
    }

    private static RoleBinding binding(Scope scope) {
        ClusterNames names = ClusterNames.of(scope.cluster());
        return new RoleBindingBuilder()
                .withNewMetadata()
                .withNamespace(scope.namespace())
                .withName(names.podReaderBinding())
                .withLabels(names.labelsWithoutOwner())
                .endMetadata()
                .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", ClusterNames.POD_READER_ROLE)
                .addNewSubject("", "ServiceAccount", names.serviceAccount(), names.namespace())
                .build();
    }

    private void apply(Scope scope) {
        RoleBinding binding = binding(scope);
        if (!applied.isDue(binding)) {
            return;
        }
        try {
            applied.recordApplied(binding, OwnershipGuard.apply(kubernetes, binding));
            failures.remove(scope);
        } catch (KubernetesClientException e) {
            // try again only after a minute, to keep the log short
            applied.recordApplied(binding, binding);
            String reason =
                    "can't let the nodes read pods in namespace " + scope.namespace() + ": " + ApiError.message(e);
            failures.put(scope, reason);
            LOG.warn("{}", reason);
        }
    }
}
