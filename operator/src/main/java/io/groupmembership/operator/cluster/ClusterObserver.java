package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec.StartFrom;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.crds.Storage;
import io.groupmembership.operator.cluster.manifests.NodeManifests;
import io.groupmembership.operator.cluster.manifests.NodeTopologySpread;
import io.groupmembership.operator.cluster.manifests.OutdatedPodDetector;
import io.groupmembership.operator.cluster.plan.ClusterIdentity;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.cluster.plan.ClusterObservation;
import io.groupmembership.operator.cluster.plan.ClusterObservation.VolumeState;
import io.groupmembership.operator.cluster.plan.NodeObservation;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import io.groupmembership.operator.node.NodeHttpClient;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.RaftState;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Observes a cluster: reads its objects from the API server instead of a cache, which may be out of date, and asks the
 * nodes.
 */
final class ClusterObserver {

    private final KubernetesClient kubernetes;

    ClusterObserver(KubernetesClient kubernetes) {
        this.kubernetes = kubernetes;
    }

    /**
     * The observation, and the objects that it is based on.
     *
     * @param pods by name
     * @param identities the Secrets with the cluster's identity
     * @param http the client that was used for the nodes
     */
    record Snapshot(
            ClusterObservation observation,
            Map<String, Pod> pods,
            Optional<StatefulSet> statefulSet,
            List<PersistentVolumeClaim> pvcs,
            List<Secret> identities,
            NodeHttpClient http) {
        Optional<String> address(String nodeId) {
            return Optional.ofNullable(pods.get(nodeId))
                    .map(pod -> pod.getStatus().getPodIP());
        }

        Optional<PersistentVolumeClaim> pvc(int ordinal) {
            String name = observation.names().pvc(ordinal);
            return pvcs.stream()
                    .filter(pvc -> pvc.getMetadata().getName().equals(name))
                    .findFirst();
        }

        /** What the smallest PVC of the nodes requests. */
        Optional<Quantity> smallestPvcSize() {
            return IntStream.range(0, observation.statefulSetReplicas().orElse(0))
                    .mapToObj(ordinal -> pvc(ordinal).flatMap(NodeManifests::size))
                    .flatMap(Optional::stream)
                    .min(Comparator.comparing(Quantity::getNumericalAmount));
        }

        boolean spreadRelaxed() {
            return NodeTopologySpread.isRelaxed(statefulSet, observation);
        }
    }

    Optional<StatefulSet> statefulSet(ClusterNames names) {
        return Optional.ofNullable(kubernetes
                        .apps()
                        .statefulSets()
                        .inNamespace(names.namespace())
                        .withName(names.statefulSet())
                        .get())
                .filter(OwnershipGuard::isOurs);
    }

    /**
     * The pods of the nodes, by name. They are read one by one, because a list can make the API server read all pods of
     * the namespace from etcd, whatever its selector.
     */
    Map<String, Pod> pods(ClusterNames names) {
        var inNamespace = kubernetes.pods().inNamespace(names.namespace());
        Map<String, Pod> pods = new TreeMap<>();
        // somebody may have scaled the StatefulSet beyond the limit
        for (int ordinal = 0; ordinal < Limits.NODES || pods.containsKey(names.nodeId(ordinal - 1)); ordinal++) {
            Pod pod = inNamespace.withName(names.nodeId(ordinal)).get();
            if (pod != null && isNode(names, pod)) {
                pods.put(names.nodeId(ordinal), pod);
            }
        }
        return pods;
    }

    /** Returns the base URLs of the nodes that are ready and not being deleted. */
    static List<URI> readyNodes(Map<String, Pod> pods, NodeHttpClient http) {
        return new TreeMap<>(pods)
                .values().stream()
                        .filter(pod -> isReady(pod) && pod.getMetadata().getDeletionTimestamp() == null)
                        .flatMap(pod -> Stream.ofNullable(pod.getStatus().getPodIP()))
                        .map(address -> http.node(address, ClusterNames.PORTS.http()))
                        .toList();
    }

    /**
     * Reads the nodes' PVCs by label and by name. A StatefulSet finds its PVCs by name, so a PVC without our labels may
     * be a node's volume too.
     */
    private List<PersistentVolumeClaim> pvcs(ClusterNames names) {
        var inNamespace = kubernetes.persistentVolumeClaims().inNamespace(names.namespace());
        Map<String, PersistentVolumeClaim> pvcs = new TreeMap<>();
        inNamespace
                .withLabels(names.selector())
                .list()
                .getItems()
                .forEach(pvc -> pvcs.put(pvc.getMetadata().getName(), pvc));
        for (int ordinal = 0; ordinal < Limits.NODES; ordinal++) {
            pvcs.computeIfAbsent(
                    names.pvc(ordinal), name -> inNamespace.withName(name).get());
        }
        return List.copyOf(pvcs.values());
    }

    /**
     * Adds the nodes that have no PVC but may still run: a pod keeps its volume if somebody forces the PVC away. It may
     * have lost its labels too, so it is read by name.
     */
    private Set<Integer> possiblyInUse(ClusterNames names, List<NodeObservation> nodes, Set<Integer> withPvc) {
        Set<Integer> used = new HashSet<>(withPvc);
        nodes.stream()
                .flatMap(node -> node.state().stream())
                .flatMap(state -> state.peers().stream())
                .map(peer -> ClusterNames.ordinal(ClusterNames.nodeId(peer.peerId())))
                .distinct()
                .filter(ordinal -> !withPvc.contains(ordinal))
                .filter(ordinal -> Optional.ofNullable(kubernetes
                                .pods()
                                .inNamespace(names.namespace())
                                .withName(names.nodeId(ordinal))
                                .get())
                        .map(pod -> pod.getSpec().getNodeName())
                        .isPresent())
                .forEach(used::add);
        return used;
    }

    /**
     * Whether the operator may resize this PVC. By giving a PVC the cluster's labels, its creator has asked for the
     * size in the spec.
     */
    static boolean followsSpec(ClusterNames names, PersistentVolumeClaim pvc) {
        return OwnershipGuard.isOurs(pvc) || hasLabels(names, pvc);
    }

    private static boolean hasLabels(ClusterNames names, HasMetadata object) {
        return object.getMetadata()
                .getLabels()
                .entrySet()
                .containsAll(names.selector().entrySet());
    }

    /**
     * Reads the rest of the cluster's objects, and requests the Raft state of each node.
     *
     * @param pods read after the StatefulSet
     */
    Snapshot observe(
            GroupMembershipCluster cluster,
            NodeManifests manifests,
            Optional<StatefulSet> statefulSet,
            Map<String, Pod> pods,
            NodeHttpClient http) {
        ClusterNames names = ClusterNames.of(ClusterKey.of(cluster));
        List<PersistentVolumeClaim> pvcs = pvcs(names);
        List<NodeObservation> nodes = nodes(
                names,
                new NodeAdminClient(http),
                pods,
                new OutdatedPodDetector(statefulSet, serviceAccount(names), revision -> revision(names, revision)));
        List<Secret> identities = identities(names);
        ClusterObservation observation = new ClusterObservation(
                names,
                new ClusterObservation.Desired(
                        cluster.getSpec().replicasOrDefault(),
                        cluster.getSpec().storageOrDefault().whenScaledOrDefault() == Storage.WhenScaled.DELETE,
                        cluster.getSpec().startFrom() == StartFrom.BACKUP,
                        Optional.ofNullable(annotations(cluster).get(ApiGroup.RECOVER_FROM_ANNOTATION))),
                statefulSet.filter(manifests::isApplied).isPresent(),
                Conditions.holds(cluster.getStatus().conditions(), GroupMembershipClusterStatus.FORMED),
                identity(identities),
                secret(names, names.heartbeatSecret()).isPresent(),
                statefulSet.map(set -> set.getSpec().getReplicas()),
                statefulSet.filter(manifests::pvcTemplateDiffers).isPresent()
                        && cluster.getStatus().clusterId() == null,
                nodes,
                Map.of(
                        VolumeState.HAS_DATA,
                        ordinals(
                                names,
                                pvcs,
                                pvc -> mayHaveData(pvc) && pvc.getMetadata().getDeletionTimestamp() == null),
                        VolumeState.POSSIBLY_IN_USE,
                        possiblyInUse(names, nodes, ordinals(names, pvcs, ClusterObserver::mayHaveData)),
                        VolumeState.UNBOUND,
                        ordinals(names, pvcs, pvc -> !mayHaveData(pvc)),
                        VolumeState.TOO_SMALL,
                        ordinals(
                                names,
                                pvcs,
                                pvc -> mayHaveData(pvc) && manifests.isTooSmall(pvc) && followsSpec(names, pvc)),
                        VolumeState.USER_CREATED,
                        ordinals(names, pvcs, pvc -> !OwnershipGuard.isOurs(pvc))));
        return new Snapshot(observation, pods, statefulSet, pvcs, identities, http);
    }

    NameConflicts nameConflicts(GroupMembershipCluster cluster, NodeManifests manifests) {
        return NameConflicts.read(kubernetes, cluster, manifests);
    }

    /** Whether the cluster was deleted since the observation began; a new one may have the same name. */
    boolean isReplaced(GroupMembershipCluster cluster) {
        GroupMembershipCluster actual = kubernetes.resource(cluster).get();
        return actual == null
                || !actual.getMetadata().getUid().equals(cluster.getMetadata().getUid());
    }

    /** Ignores an account that a wrong clock has dated in the future, because each new pod would be older than it. */
    private Optional<ServiceAccount> serviceAccount(ClusterNames names) {
        return Optional.ofNullable(kubernetes
                        .serviceAccounts()
                        .inNamespace(names.namespace())
                        .withName(names.serviceAccount())
                        .get())
                .filter(account -> OutdatedPodDetector.created(account)
                        .filter(Instant.now()::isBefore)
                        .isEmpty());
    }

    private Optional<ControllerRevision> revision(ClusterNames names, String revision) {
        return Optional.ofNullable(kubernetes
                .apps()
                .controllerRevisions()
                .inNamespace(names.namespace())
                .withName(revision)
                .get());
    }

    /** Whether the pod belongs to the cluster's StatefulSet. Other pods may have our labels too. */
    private static boolean isNode(ClusterNames names, Pod pod) {
        return hasLabels(names, pod)
                && pod.getMetadata().getOwnerReferences().stream()
                        .anyMatch(owner -> owner.getKind().equals("StatefulSet")
                                && owner.getName().equals(names.statefulSet()));
    }

    private static Map<String, String> annotations(HasMetadata object) {
        return Optional.ofNullable(object.getMetadata().getAnnotations()).orElse(Map.of());
    }

    /** The Secrets with the cluster's identity, one for each recovery epoch, the latest last. */
    private List<Secret> identities(ClusterNames names) {
        List<Secret> all = new ArrayList<>();
        Optional<Secret> next = secret(names, names.identitySecret(0));
        while (next.isPresent()) {
            all.add(next.get());
            next = secret(names, names.identitySecret(firstEpoch(all) + all.size()));
        }
        return all;
    }

    /** Returns the first recovery epoch, which is 0 unless the cluster began from a backup. */
    private static long firstEpoch(List<Secret> identities) {
        Map<String, String> data = data(identities.getFirst());
        return data.containsKey("recoveryEpoch") ? Long.parseLong(text(data, "recoveryEpoch")) : 0;
    }

    private static Map<String, String> data(Secret secret) {
        return Optional.ofNullable(secret.getData()).orElse(Map.of());
    }

    private static Optional<ClusterIdentity> identity(List<Secret> identities) {
        if (identities.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> data = data(identities.getLast());
        return Optional.of(new ClusterIdentity(
                text(data, "clusterId"), text(data, "founder"), firstEpoch(identities) + identities.size() - 1));
    }

    private Optional<Secret> secret(ClusterNames names, String name) {
        return Optional.ofNullable(kubernetes
                .secrets()
                .inNamespace(names.namespace())
                .withName(name)
                .get());
    }

    private static String text(Map<String, String> data, String key) {
        String value = data.get(key);
        if (value == null) {
            throw new IllegalStateException("the identity Secret has no " + key + ": restore it");
        }
        return new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8).strip();
    }

    /** Whether it ever had a volume, or waits for one with existing data, such as a snapshot. */
    static boolean mayHaveData(PersistentVolumeClaim pvc) {
        PersistentVolumeClaimSpec spec = pvc.getSpec();
        return Stream.of(spec.getVolumeName(), spec.getDataSource(), spec.getDataSourceRef(), spec.getSelector())
                .anyMatch(Objects::nonNull);
    }

    private static Set<Integer> ordinals(
            ClusterNames names, List<PersistentVolumeClaim> pvcs, Predicate<PersistentVolumeClaim> which) {
        String prefix = "data-" + names.name() + "-";
        return pvcs.stream()
                .filter(which)
                .map(pvc -> pvc.getMetadata().getName())
                .filter(name -> name.startsWith(prefix)
                        && name.substring(prefix.length()).matches("[0-9]{1,2}"))
                .map(ClusterNames::ordinal)
                .collect(Collectors.toSet());
    }

    private static List<NodeObservation> nodes(
            ClusterNames names, NodeAdminClient admin, Map<String, Pod> pods, OutdatedPodDetector templates) {
        // send all requests before waiting for a response
        List<StateRequest> requests = pods.values().stream()
                .map(pod -> new StateRequest(pod, requestState(admin, pod)))
                .toList();
        return requests.stream().map(one -> node(names, one, templates)).toList();
    }

    private record StateRequest(Pod pod, CompletableFuture<Optional<RaftState>> answer) {}

    private static NodeObservation node(ClusterNames names, StateRequest request, OutdatedPodDetector templates) {
        Pod pod = request.pod;
        String name = pod.getMetadata().getName();
        return new NodeObservation(
                ClusterNames.ordinal(name),
                name,
                isReady(pod),
                pod.getMetadata().getDeletionTimestamp() != null,
                templates.isOutdated(pod),
                stuckReason(pod),
                request.answer.join().filter(state -> names.isStateOf(name, state)),
                Optional.ofNullable(pod.getSpec().getNodeName()));
    }

    private static CompletableFuture<Optional<RaftState>> requestState(NodeAdminClient admin, Pod pod) {
        String address = pod.getStatus().getPodIP();
        return address == null ? CompletableFuture.completedFuture(Optional.empty()) : admin.state(address);
    }

    private static boolean isReady(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .anyMatch(condition -> condition.getType().equals("Ready")
                        && condition.getStatus().equals("True"));
    }

    private static Optional<String> stuckReason(Pod pod) {
        return NodeStartupDiagnosis.unscheduled(pod)
                .map(PodCondition::getReason)
                .or(() -> NodeStartupDiagnosis.waitingStates(pod)
                        .map(ContainerStateWaiting::getReason)
                        .filter(Objects::nonNull)
                        .findFirst());
    }
}
