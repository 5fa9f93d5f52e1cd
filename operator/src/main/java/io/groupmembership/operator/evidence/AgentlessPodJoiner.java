package io.groupmembership.operator.evidence;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.placement.ClusterBinding;
import io.groupmembership.operator.injection.placement.GroupPlacement;
import io.groupmembership.operator.injection.placement.PlacementLeases;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.node.AnyNodeClient;
import io.groupmembership.operator.pod.JoinMethod;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.PodRun;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds pods that got their label after they were created, and so have no sidecar, as members without an agent. An event
 * of each pod says whether it has joined, or why not. A pod that stays out is tried again when it changes, and
 * otherwise less and less often.
 */
public final class AgentlessPodJoiner {
    private static final int MAX_CONCURRENT = 16;
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

    private final KubernetesClient kubernetes;
    private final WatchedNamespaces watched;
    private final ObjectCache cache;
    private final PlacementLeases placements;
    private final Function<ClusterKey, Optional<AnyNodeClient>> nodes;
    private final EventWriter events;
    private final InstantSource clock;
    private final Map<UUID, Attempt> attempts = new HashMap<>();

    /** @param nodes finds the nodes of a cluster that is formed */
    public AgentlessPodJoiner(
            KubernetesClient kubernetes,
            WatchedNamespaces watched,
            ObjectCache cache,
            PlacementLeases placements,
            Function<ClusterKey, Optional<AnyNodeClient>> nodes,
            EventWriter events,
            InstantSource clock) {
        this.kubernetes = kubernetes;
        this.watched = watched;
        this.cache = cache;
        this.placements = placements;
        this.nodes = nodes;
        this.events = events;
        this.clock = clock;
    }

    /** The last attempt to add a pod, and the time of the first. */
    private record Attempt(String resourceVersion, Instant first, Instant last) {
        Instant next(PodInfo pod) {
            Duration waited = Duration.between(first, last);
            return pod.resourceVersion().equals(resourceVersion)
                    ? last.plus(waited.compareTo(MAX_BACKOFF) < 0 ? waited : MAX_BACKOFF)
                    : last;
        }
    }

    /** Call this every second, on one thread that may wait for some seconds. */
    public void sweep(Stream<PodInfo> pods, Predicate<PodInfo> isMember) {
        if (!cache.hasSynced()) {
            return;
        }
        List<PodInfo> outside = pods.filter(
                        pod -> !pod.injected() && !pod.status().terminating() && !pod.hasEnded())
                .filter(isMember.negate())
                .toList();
        attempts.keySet().retainAll(outside.stream().map(PodInfo::uid).collect(Collectors.toSet()));
        Instant now = clock.instant();
        List<PodInfo> due = outside.stream()
                .filter(pod -> !next(pod).isAfter(now))
                .sorted(Comparator.comparing(this::next))
                .limit(MAX_CONCURRENT)
                .toList();
        if (due.isEmpty()) {
            return;
        }
        // from the API server: an operator that has just begun to lead does not know all clusters yet
        List<GroupMembershipCluster> clusters =
                watched.ofClusters().list(kubernetes.resources(GroupMembershipCluster.class), all -> all);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (PodInfo pod : due) {
                Attempt before = attempts.get(pod.uid());
                Instant first = before == null ? now : before.first();
                attempts.put(pod.uid(), new Attempt(pod.resourceVersion(), first, now));
                threads.execute(() -> attempt(pod, clusters, EventWriter.Type.ofWait(first, now)));
            }
        }
    }

    private Instant next(PodInfo pod) {
        Attempt attempt = attempts.get(pod.uid());
        return attempt == null ? Instant.EPOCH : attempt.next(pod);
    }

    private void attempt(PodInfo pod, List<GroupMembershipCluster> clusters, EventWriter.Type eventType) {
        Optional<PodNamespace> namespace = cache.namespace(pod.namespace());
        switch (pod.joinMethod()) {
            case JoinMethod.Sidecar _ -> {}
            case JoinMethod.None(String reason) -> reportNotJoined(pod, EventWriter.Type.WARNING, reason);
            case JoinMethod.Operator _ when namespace.isEmpty() -> {}
            case JoinMethod.Operator method -> {
                try {
                    GroupPlacement placement = placements.read(pod.namespace(), pod.group(), Optional.empty());
                    ClusterBinding binding = cache.clusterBinding(pod.namespace(), pod.group());
                    switch (method.choose(namespace.get(), clusters, placement.clusters(), binding)) {
                        case JoinMethod.None(String reason) -> reportNotJoined(pod, EventWriter.Type.WARNING, reason);
                        case JoinMethod.Chosen(ClusterKey cluster) -> {
                            // if another pod was quicker, the next attempt follows it
                            if (placement.tryReserve().test(cluster)) {
                                add(pod, method, cluster)
                                        .ifPresentOrElse(
                                                reason -> reportNotJoined(pod, eventType, reason),
                                                () -> reportJoined(pod, method));
                            }
                        }
                    }
                } catch (KubernetesClientException e) {
                    reportNotJoined(pod, eventType, String.valueOf(e.getMessage()));
                }
            }
        }
    }

    /** Tries to add the pod. Returns the reason if it has not joined. */
    private Optional<String> add(PodInfo pod, JoinMethod.Operator method, ClusterKey cluster) {
        try {
            if (pod.cluster().isEmpty()) {
                annotate(pod, cluster);
            }
            Optional<AnyNodeClient> node = nodes.apply(cluster);
            if (node.isEmpty()) {
                return Optional.of("GroupMembershipCluster " + cluster + " is not ready");
            }
            if (pod.run().isEmpty() || pod.location().ips().isEmpty()) {
                return Optional.of("its application is not running");
            }
            Map<String, String> metadata = new HashMap<>(method.metadata());
            metadata.put(PodRun.POD_UID, pod.uid().toString());
            metadata.put("kubernetes.io/node", pod.location().nodeName());
            return new EvidenceClient(node.get())
                    .addPod(
                            new GroupKey(pod.namespace(), pod.group()),
                            pod.name(),
                            new HostPort(pod.location().ips().getFirst(), method.port()),
                            metadata);
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("the operator is stopping");
        }
    }

    /**
     * Records the cluster in the pod's annotation, as the webhook does. So the choice survives the creation of other
     * clusters, and the nodes get the right to read pods in this namespace.
     */
    private void annotate(PodInfo pod, ClusterKey cluster) {
        kubernetes
                .pods()
                .inNamespace(pod.namespace())
                .withName(pod.name())
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\":{\"resourceVersion\":\"" + pod.resourceVersion() + "\",\"annotations\":{\""
                                + MemberPod.CLUSTER_ANNOTATION + "\":\"" + cluster.relativeTo(pod.namespace())
                                + "\"}}}");
    }

    private void reportJoined(PodInfo pod, JoinMethod.Operator method) {
        writeEvent(
                pod,
                EventWriter.Type.NORMAL,
                "JoinedWithoutSidecar",
                "The pod is a member of group " + pod.group() + ", and the nodes check its port " + method.port()
                        + ". It never leads, because it has no sidecar: only a pod that is created with the label gets"
                        + " one");
    }

    private void reportNotJoined(PodInfo pod, EventWriter.Type type, String reason) {
        writeEvent(
                pod,
                type,
                "NotInjected",
                "The pod has no sidecar, and is not a member of group " + pod.group() + ": " + reason);
    }

    private void writeEvent(PodInfo pod, EventWriter.Type type, String reason, String message) {
        events.write(
                EventWriter.pod(pod.namespace(), pod.name(), pod.uid().toString()), type, "Joining", reason, message);
    }
}
