package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.kubernetes.ApiError;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.Ownership;
import io.groupmembership.operator.pod.PodDirectory;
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
 * Lets the nodes of clusters read pods only in namespaces that have members, because anyone who may create pods in the
 * namespace of a cluster can use the service account of its nodes. {@link DeletedClusters} removes the right again.
 */
public final class PodRights {
    private static final Logger LOG = LoggerFactory.getLogger(PodRights.class);

    private final KubernetesClient kubernetes;
    private final PodDirectory pods;
    private final AppliedObjects applied = new AppliedObjects(System::nanoTime);

    /** Why the last attempt failed. */
    private final Map<Scope, String> failures = new ConcurrentHashMap<>();

    public PodRights(KubernetesClient kubernetes, PodDirectory pods) {
        this.kubernetes = kubernetes;
        this.pods = pods;
    }

    private record Scope(ClusterKey cluster, String namespace) {}

    /** Call this every second, because the first pod in a namespace can join only after a sweep. */
    public void sweep(Predicate<ClusterKey> isKnown) {
        Set<Scope> places = pods.all()
                // nothing can be created in a namespace that is being deleted
                .filter(pod -> !pod.terminating())
                .flatMap(pod -> place(pod).stream())
                .filter(place -> isKnown.test(place.cluster())
                        && !place.cluster().namespace().equals(place.namespace()))
                .collect(Collectors.toSet());
        failures.keySet().retainAll(places);
        places.forEach(this::apply);
    }

    /** The namespaces with members whose pods the nodes of this cluster could not be allowed to read. */
    public Optional<ClusterWarning> warning(ClusterKey cluster) {
        return ClusterWarning.of(
                "PodsNotReadable",
                failures.entrySet().stream()
                        .filter(failure -> failure.getKey().cluster().equals(cluster))
                        .map(Map.Entry::getValue)
                        .sorted()
                        .toList());
    }

    private static Optional<Scope> place(PodInfo pod) {
        return pod.cluster().map(cluster -> new Scope(cluster, pod.namespace()));
    }

    private static RoleBinding binding(Scope place) {
        ClusterNames names = ClusterNames.of(place.cluster());
        return new RoleBindingBuilder()
                .withNewMetadata()
                .withNamespace(place.namespace())
                .withName(names.podLooksElsewhere())
                .withLabels(names.labelsWithoutOwner())
                .endMetadata()
                .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", ClusterNames.POD_READER_ROLE)
                .addNewSubject("", "ServiceAccount", names.serviceAccount(), names.namespace())
                .build();
    }

    private void apply(Scope place) {
        RoleBinding binding = binding(place);
        if (!applied.isDue(binding)) {
            return;
        }
        try {
            applied.applied(binding, Ownership.apply(kubernetes, binding));
            failures.remove(place);
        } catch (KubernetesClientException e) {
            // try again only after a minute, to keep the log short
            applied.applied(binding, binding);
            String why = "can't let the nodes read pods in namespace " + place.namespace() + ": " + ApiError.message(e);
            failures.put(place, why);
            LOG.warn("{}", why);
        }
    }
}
