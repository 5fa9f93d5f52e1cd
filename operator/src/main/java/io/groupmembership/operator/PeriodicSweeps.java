package io.groupmembership.operator;

import static io.groupmembership.operator.schedule.PeriodicJobs.schedule;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.cluster.DeletedClusterSweep;
import io.groupmembership.operator.cluster.NodeConnections;
import io.groupmembership.operator.cluster.PodReaderBindings;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.evidence.AgentlessPodJoiner;
import io.groupmembership.operator.group.OrphanedGroupSweep;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.traffic.StandbyWarnings;
import io.groupmembership.operator.injection.placement.PlacementLeases;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.injection.retry.ReplicaSetRetries;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.pod.NonMemberEvents;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.WaitingPodEvents;
import io.groupmembership.operator.settings.OperatorSettings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Schedules the leading operator's background jobs. Each covers all clusters, and runs again even after a failure. */
final class PeriodicSweeps {
    private static final Duration DELETED_CLUSTERS_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(30);
    private static final Duration EVENTS_INTERVAL = Duration.ofSeconds(10);

    /** The interval of the jobs that a new pod must wait for before it can join. */
    private static final Duration NEW_PODS_INTERVAL = Duration.ofSeconds(1);

    private final KubernetesClient kubernetes;
    private final OperatorSettings settings;
    private final EventWriter events;
    private final ScheduledExecutorService sweeper = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("gm-sweep").daemon().factory());

    /** Pods are added on a separate thread, because waiting for the nodes must not delay the other sweeps. */
    private final ScheduledExecutorService joiner = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("gm-late-pods").daemon().factory());

    /** ReplicaSets have their own thread too, because their job waits for the webhook. */
    private final ScheduledExecutorService retrier = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("gm-replica-sets").daemon().factory());

    private final ReplicaSetRetries retries;

    PeriodicSweeps(KubernetesClient kubernetes, OperatorSettings settings, EventWriter events) {
        this.kubernetes = kubernetes;
        this.settings = settings;
        this.events = events;
        this.retries = new ReplicaSetRetries(kubernetes, settings.watched(), InstantSource.system());
    }

    void start(GroupMirrors mirrors, ObjectCache cache, NodeConnections connections, PodReaderBindings bindings) {
        InstantSource clock = InstantSource.system();
        WatchedNamespaces watched = settings.watched();
        PodCache pods = cache.pods();
        var deleted = new DeletedClusterSweep(kubernetes, watched, mirrors::trackedClusters, mirrors::forget);
        // this asks the API server, because an operator that has just begun to lead has not reconciled all clusters yet
        var orphans = new OrphanedGroupSweep(
                kubernetes, cache, () -> Optional.of(DeletedClusterSweep.existing(kubernetes, watched)), clock);
        var placements = new PlacementLeases(kubernetes, settings.systemNamespace(), clock);
        var waiting = new WaitingPodEvents(events, mirrors::cluster, clock);
        var nonMembers = new NonMemberEvents(events, mirrors::cluster, clock);
        var agentless = new AgentlessPodJoiner(kubernetes, watched, cache, placements, mirrors::nodesOf, events, clock);

        schedule(sweeper, DELETED_CLUSTERS_INTERVAL, deleted::sweep);
        schedule(sweeper, CLEANUP_INTERVAL, orphans::sweep);
        schedule(joiner, CLEANUP_INTERVAL, placements::sweep);
        schedule(
                sweeper,
                EVENTS_INTERVAL,
                () -> waiting.sweep(pods.all().flatMap(pod -> pod.status().waiting().stream())));
        schedule(sweeper, EVENTS_INTERVAL, new StandbyWarnings(cache, events, clock)::sweep);
        schedule(sweeper, NEW_PODS_INTERVAL, connections::sweep);
        schedule(
                sweeper,
                NEW_PODS_INTERVAL,
                () -> bindings.sweep(key -> mirrors.cluster(key).isPresent()));
        schedule(sweeper, EVENTS_INTERVAL, () -> nonMembers.sweep(pods.all(), mirrors.newMembershipLookup()));
        schedule(joiner, NEW_PODS_INTERVAL, () -> agentless.sweep(pods.all(), mirrors.newMembershipLookup()));
        schedule(retrier, Duration.ZERO, EVENTS_INTERVAL, retries::start);
        schedule(
                retrier,
                NEW_PODS_INTERVAL,
                () -> retries.sweep(
                        mirrors.clusters(),
                        name -> cache.namespace(name).map(PodNamespace::labels).orElse(Map.of())));
    }

    void stop() {
        sweeper.shutdownNow();
        joiner.shutdownNow();
        retrier.shutdownNow();
        retries.close();
    }
}
