package io.groupmembership.operator.evidence;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.GroupObjects;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.injection.GroupClaim;
import io.groupmembership.operator.injection.GroupClaims;
import io.groupmembership.operator.injection.GroupTies;
import io.groupmembership.operator.injection.MemberPod;
import io.groupmembership.operator.injection.PodNamespace;
import io.groupmembership.operator.injection.WayIn;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.node.AnyNode;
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
 * of each pod says whether it has joined, or why not. A pod that stays out is tried again when it changes, and otherwise
 * less and less often.
 */
public final class LatePods {
    private static final int AT_ONCE = 16;
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

    private final KubernetesClient kubernetes;
    private final WatchedNamespaces watched;
    private final GroupObjects objects;
    private final GroupClaims claims;
    private final Function<ClusterKey, Optional<AnyNode>> nodes;
    private final EventWriter events;
    private final InstantSource clock;
    private final Map<UUID, Attempt> attempts = new HashMap<>();

    /** @param nodes finds the nodes of a cluster that is formed */
    public LatePods(
            KubernetesClient kubernetes,
            WatchedNamespaces watched,
            GroupObjects objects,
            GroupClaims claims,
            Function<ClusterKey, Optional<AnyNode>> nodes,
            EventWriter events,
            InstantSource clock) {
        this.kubernetes = kubernetes;
        this.watched = watched;
        this.objects = objects;
        this.claims = claims;
        this.nodes = nodes;
        this.events = events;
        this.clock = clock;
    }

    /** The last attempt to add a pod, and the time of the first. */
    private record Attempt(String resourceVersion, Instant first, Instant last) {
        Instant next(PodInfo pod) {
            Duration waited = Duration.between(first, last);
            return pod.resourceVersion().equals(resourceVersion)
                    ? last.plus(waited.compareTo(LONGEST_PAUSE) < 0 ? waited : LONGEST_PAUSE)
                    : last;
        }
    }

    /** Call this every second, on one thread that may wait for some seconds. */
    public void sweep(Stream<PodInfo> pods, Predicate<PodInfo> isMember) {
        if (!objects.hasSynced()) {
            return;
        }
        List<PodInfo> outside = pods.filter(pod -> !pod.injected() && !pod.terminating() && !pod.hasEnded())
                .filter(isMember.negate())
                .toList();
        attempts.keySet().retainAll(outside.stream().map(PodInfo::uid).collect(Collectors.toSet()));
        Instant now = clock.instant();
        List<PodInfo> due = outside.stream()
                .filter(pod -> !next(pod).isAfter(now))
                .sorted(Comparator.comparing(this::next))
                .limit(AT_ONCE)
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

    private void attempt(PodInfo pod, List<GroupMembershipCluster> clusters, EventWriter.Type ofWait) {
        Optional<PodNamespace> namespace = objects.namespace(pod.namespace());
        switch (pod.wayIn()) {
            case WayIn.Sidecar _ -> {}
            case WayIn.None(String why) -> staysOut(pod, EventWriter.Type.WARNING, why);
            case WayIn.Operator _ when namespace.isEmpty() -> {}
            case WayIn.Operator way -> {
                try {
                    GroupClaim claim = claims.read(pod.namespace(), pod.group());
                    GroupTies ties = objects.ties(pod.namespace(), pod.group());
                    switch (way.choose(namespace.get(), clusters, claim.clusters(), ties)) {
                        case WayIn.None(String why) -> staysOut(pod, EventWriter.Type.WARNING, why);
                        case WayIn.Chosen(ClusterKey cluster) -> {
                            // if another pod was quicker, the next attempt follows it
                            if (claim.keep().test(cluster)) {
                                add(pod, way, cluster)
                                        .ifPresentOrElse(why -> staysOut(pod, ofWait, why), () -> joined(pod, way));
                            }
                        }
                    }
                } catch (KubernetesClientException e) {
                    staysOut(pod, ofWait, String.valueOf(e.getMessage()));
                }
            }
        }
    }

    /** Returns why the pod has not joined. */
    private Optional<String> add(PodInfo pod, WayIn.Operator way, ClusterKey cluster) {
        try {
            if (pod.cluster().isEmpty()) {
                annotate(pod, cluster);
            }
            Optional<AnyNode> node = nodes.apply(cluster);
            if (node.isEmpty()) {
                return Optional.of("GroupMembershipCluster " + cluster + " is not ready");
            }
            if (pod.run().isEmpty() || pod.ips().isEmpty()) {
                return Optional.of("its application is not running");
            }
            Map<String, String> metadata = new HashMap<>(way.metadata());
            metadata.put(PodRun.POD_UID, pod.uid().toString());
            metadata.put("kubernetes.io/node", pod.nodeName());
            return new EvidenceApi(node.get())
                    .addPod(
                            new GroupKey(pod.namespace(), pod.group()),
                            pod.name(),
                            new HostPort(pod.ips().getFirst(), way.port()),
                            metadata);
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("the operator is stopping");
        }
    }

    /** As the webhook does: the choice must outlast new clusters, and it lets the nodes read pods in this namespace. */
    private void annotate(PodInfo pod, ClusterKey cluster) {
        kubernetes
                .pods()
                .inNamespace(pod.namespace())
                .withName(pod.name())
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\":{\"resourceVersion\":\"" + pod.resourceVersion() + "\",\"annotations\":{\""
                                + MemberPod.CLUSTER_ANNOTATION + "\":\"" + cluster.seenFrom(pod.namespace()) + "\"}}}");
    }

    private void joined(PodInfo pod, WayIn.Operator way) {
        tell(
                pod,
                EventWriter.Type.NORMAL,
                "JoinedWithoutSidecar",
                "The pod is a member of group " + pod.group() + ", and the nodes check its port " + way.port()
                        + ". It never leads, because it has no sidecar: only a pod that is created with the label gets"
                        + " one");
    }

    private void staysOut(PodInfo pod, EventWriter.Type type, String why) {
        tell(
                pod,
                type,
                "NotInjected",
                "The pod has no sidecar, and is not a member of group " + pod.group() + ": " + why);
    }

    private void tell(PodInfo pod, EventWriter.Type type, String reason, String message) {
        events.write(
                EventWriter.pod(pod.namespace(), pod.name(), pod.uid().toString()), type, "Joining", reason, message);
    }
}
