package io.groupmembership.operator;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.cluster.ClusterReconciler;
import io.groupmembership.operator.cluster.ClusterStatusFactory;
import io.groupmembership.operator.cluster.ClusterWarning;
import io.groupmembership.operator.cluster.NodeConnections;
import io.groupmembership.operator.cluster.PodReaderBindings;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.evidence.EvidenceReporter;
import io.groupmembership.operator.evidence.ReadinessReporter;
import io.groupmembership.operator.evidence.UnlabelledPodReporter;
import io.groupmembership.operator.group.GroupMirror;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.namespace.NamespaceSweep;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.pod.PodInformer;
import io.groupmembership.operator.settings.OperatorSettings;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.enterprise.context.ApplicationScoped;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a {@link GroupMirror} and the reporters of pods for each cluster, from when the cluster is formed until it is
 * deleted.
 */
@ApplicationScoped
class GroupMirrors implements ClusterReconciler.ClusterGroups {

    private final KubernetesClient kubernetes;

    private final MeterRegistry meters;
    private final EventWriter events;
    private final PodInformer pods;
    private final NodeConnections connections;
    private final ObjectCache cache;
    private final Map<ClusterKey, ClusterWorkers> clusters = new ConcurrentHashMap<>();

    /** All clusters that were reconciled and not deleted since. */
    private final Map<ClusterKey, GroupMembershipCluster> known = new ConcurrentHashMap<>();

    private final PodReaderBindings podReaderBindings;
    private final PeriodicSweeps sweeps;

    GroupMirrors(
            KubernetesClient kubernetes,
            OperatorSettings settings,
            PodInformer pods,
            NodeConnections connections,
            MeterRegistry meters,
            EventWriter events) {
        this.kubernetes = kubernetes;

        this.meters = meters;
        this.events = events;
        this.pods = pods;
        this.connections = connections;
        this.cache = new ObjectCache(kubernetes, settings.watched(), pods);
        this.podReaderBindings = new PodReaderBindings(kubernetes, pods);
        this.sweeps = new PeriodicSweeps(kubernetes, settings, events);
    }

    /**
     * The background workers of one cluster.
     *
     * @param http the client for the nodes; closed when another cluster gets the same name
     */
    private record ClusterWorkers(
            HttpClient http,
            AtomicReference<List<URI>> nodes,
            GroupMirror mirror,
            EvidenceReporter evidence,
            ReadinessReporter readiness,
            UnlabelledPodReporter unlabelled,
            NamespaceSweep namespaces) {
        void close() {
            namespaces.close();
            unlabelled.close();
            readiness.close();
            evidence.close();
            mirror.close();
        }
    }

    /** A standby fills its caches too, so that it can take over at once. */
    void startCaches() {
        pods.start();
        cache.start();
    }

    /** Only the leading operator calls this. */
    void startSweeps() {
        sweeps.start(this, cache, connections, podReaderBindings);
    }

    /** Returns a cluster as of its last reconcile. */
    Optional<GroupMembershipCluster> cluster(ClusterKey key) {
        return Optional.ofNullable(known.get(key));
    }

    /** Returns all clusters as of their last reconcile. */
    List<GroupMembershipCluster> clusters() {
        return List.copyOf(known.values());
    }

    /** Returns a client for the nodes of a cluster, or empty if the cluster is not formed. */
    Optional<AnyNodeClient> nodesOf(ClusterKey key) {
        return Optional.ofNullable(clusters.get(key))
                .map(workers -> new AnyNodeClient(workers.http, workers.nodes::get));
    }

    /** Returns a test of whether a pod is a member. It caches each group's members, so use it for one sweep only. */
    Predicate<PodInfo> newMembershipLookup() {
        Map<GroupOfCluster, Set<UUID>> members = new HashMap<>();
        return pod -> isMember(pod, members);
    }

    private record GroupOfCluster(ClusterKey cluster, GroupKey group) {}

    /**
     * Whether the pod is a member; also true while this is unknown.
     *
     * @param members the results of earlier lookups
     */
    private boolean isMember(PodInfo pod, Map<GroupOfCluster, Set<UUID>> members) {
        Optional<ClusterWorkers> workers = pod.cluster().map(clusters::get);
        if (workers.isEmpty()) {
            return false;
        }
        GroupMirror mirror = workers.get().mirror;
        GroupKey group = new GroupKey(pod.namespace(), pod.group());
        return !mirror.knowsAllGroups()
                || members.computeIfAbsent(
                                new GroupOfCluster(mirror.cluster(), group),
                                _ -> mirror.podMembers(group).keySet())
                        .contains(pod.uid());
    }

    /** The clusters in any of the maps: one that was deleted during a reconcile may remain in only one of them. */
    Set<ClusterKey> trackedClusters() {
        return Stream.of(connections.clusters(), clusters.keySet(), known.keySet())
                .flatMap(Set::stream)
                .collect(Collectors.toSet());
    }

    @Override
    public void onReconcile(GroupMembershipCluster cluster) {
        known.put(ClusterKey.of(cluster), cluster);
    }

    @Override
    public void follow(GroupMembershipCluster cluster, List<URI> nodes, HttpClient http) {
        ClusterKey key = ClusterKey.of(cluster);
        ClusterWorkers before = clusters.get(key);
        if (before != null && !before.http.equals(http) && clusters.remove(key, before)) {
            before.close();
        }
        ClusterWorkers workers = clusters.computeIfAbsent(key, _ -> startWorkers(cluster, http));
        workers.nodes.set(nodes);
        workers.mirror.update(cluster);
        workers.namespaces.update(cluster);
    }

    private ClusterWorkers startWorkers(GroupMembershipCluster cluster, HttpClient http) {
        AtomicReference<List<URI>> nodes = new AtomicReference<>(List.of());
        GroupMirror mirror =
                new GroupMirror(cluster, nodes::get, http, cache, kubernetes, events, meters, InstantSource.system());
        EvidenceReporter evidence = new EvidenceReporter(pods, mirror, nodes::get, http);
        UnlabelledPodReporter unlabelled = new UnlabelledPodReporter(pods, mirror, new AnyNodeClient(http, nodes::get));
        unlabelled.start();
        mirror.start();
        evidence.start();
        ReadinessReporter readiness = new ReadinessReporter(pods, mirror, nodes::get, http);
        readiness.start();
        NamespaceSweep namespaces = new NamespaceSweep(
                cluster, nodes::get, http, kubernetes, cache::namespace, events, mirror::onNamespaceUsage);
        namespaces.start();
        return new ClusterWorkers(http, nodes, mirror, evidence, readiness, unlabelled, namespaces);
    }

    /** Stops the workers of a deleted cluster, and drops its state. */
    void forget(ClusterKey cluster) {
        known.remove(cluster);
        Optional.ofNullable(clusters.remove(cluster)).ifPresent(ClusterWorkers::close);
        connections.forget(cluster);
    }

    @Override
    public Optional<ClusterStatusFactory.Counts> counts(GroupMembershipCluster cluster) {
        return Optional.ofNullable(clusters.get(ClusterKey.of(cluster)))
                .flatMap(workers -> workers.mirror.counts())
                .map(counts -> new ClusterStatusFactory.Counts(counts.groups(), counts.members()));
    }

    @Override
    public List<Finding> findings(GroupMembershipCluster cluster) {
        return Optional.ofNullable(clusters.get(ClusterKey.of(cluster)))
                .map(workers -> workers.namespaces.findings())
                .orElse(List.of());
    }

    @Override
    public Optional<ClusterWarning> warning(GroupMembershipCluster cluster) {
        return podReaderBindings.warning(ClusterKey.of(cluster));
    }

    void stop() {
        sweeps.stop();
        clusters.values().forEach(ClusterWorkers::close);
        clusters.clear();
        cache.close();
        pods.close();
    }
}
