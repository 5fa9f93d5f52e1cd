package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.node.NodeHttp;
import io.javaoperatorsdk.operator.api.config.informer.InformerEventSourceConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes a cluster, takes one step, and reports both in the status. No step depends on memory of an earlier
 * reconcile. So if an operator is killed after a step, or during one, the next operator continues.
 *
 * <p>It does not react to deletions: {@link DeletedClusters} looks for them. JOSDK reports them to reconcilers only
 * with {@code triggerReconcilerOnAllEvents}, and then misses a new cluster that has the same name as one whose deletion
 * it has not reported yet.
 */
@ControllerConfiguration(name = "clusters", fieldManager = ApiGroup.OPERATOR)
@GradualRetry(maxAttempts = -1, initialInterval = 1_000, intervalMultiplier = 2, maxInterval = 30_000)
public final class ClusterReconciler implements Reconciler<GroupMembershipCluster> {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterReconciler.class);

    /** The interval if nothing changes, and so the maximum age of the counts of groups and members. */
    private static final Duration WHEN_DONE = Duration.ofSeconds(10);

    private static final Duration WHILE_WAITING = Duration.ofSeconds(1);
    private static final Duration AFTER_A_STEP = Duration.ofMillis(100);

    private static final String STEP_FAILED = "StepFailed";
    private static final String REFUSED = "KubernetesRefused";
    private static final String LOOK_FAILED = "LookFailed";
    private static final String BAD_CERTIFICATE = "BadCertificate";
    private static final String PAUSED = "Paused";

    /** The reasons for waiting that are worth an event. */
    private static final Set<String> WARNINGS =
            Set.of(ClusterPlan.QUORUM_LOST, STEP_FAILED, REFUSED, LOOK_FAILED, BAD_CERTIFICATE);

    private final Platform platform;
    private final ClusterObserver observer;
    private final StepExecution execution;
    private final Obstacles obstacles;
    private final NodeConnections connections;
    private final EventWriter events;
    private final ClusterGroups groups;
    private final String defaultImage;
    private final InstantSource clock;

    /** @param defaultImage of the nodes, if the spec names none */
    public ClusterReconciler(
            KubernetesClient kubernetes,
            NodeConnections connections,
            EventWriter events,
            ClusterGroups groups,
            String defaultImage,
            InstantSource clock) {
        this.platform = new Platform(kubernetes);
        this.observer = new ClusterObserver(kubernetes);
        this.execution = new StepExecution(kubernetes);
        this.obstacles = Obstacles.of(kubernetes);
        this.connections = connections;
        this.events = events;
        this.groups = groups;
        this.defaultImage = defaultImage;
        this.clock = clock;
    }

    @Override
    public List<EventSource<?, GroupMembershipCluster>> prepareEventSources(
            EventSourceContext<GroupMembershipCluster> context) {
        InformerEventSourceConfiguration<Pod> pods = InformerEventSourceConfiguration.from(
                        Pod.class, GroupMembershipCluster.class)
                .withLabelSelector("app.kubernetes.io/name=groupmembership-node," + ClusterNames.CLUSTER_LABEL)
                .withSecondaryToPrimaryMapper(pod -> Set.of(new ResourceID(
                        pod.getMetadata().getLabels().get(ClusterNames.CLUSTER_LABEL),
                        pod.getMetadata().getNamespace())))
                .build();
        return List.of(new InformerEventSource<>(pods, context));
    }

    @Override
    public UpdateControl<GroupMembershipCluster> reconcile(
            GroupMembershipCluster cluster, Context<GroupMembershipCluster> context) throws InterruptedException {
        NodeResources wanted = new NodeResources(cluster, defaultImage, platform.choosesUsers());
        Namesakes namesakes = observer.namesakes(cluster, wanted);
        Optional<ClusterStep.Refuse> nameTaken = namesakes.refusal();
        boolean isNew = cluster.getStatus().observedGeneration() == null;
        Optional<ClusterStep.Wait> former = namesakes.former();
        if (isNew && former.isPresent()) {
            return patch(cluster, unseen(cluster, Status.FALSE, former.get())).rescheduleAfter(WHILE_WAITING);
        }
        if (isNew && nameTaken.isPresent()) {
            return refuse(cluster, nameTaken.get());
        }
        NodeHttp http = connections.of(cluster, wanted.owned());
        ClusterObserver.Observed sight = observer.see(cluster, wanted, http);
        if (observer.isReplaced(cluster)) {
            return UpdateControl.noUpdate();
        }
        ClusterStep step = ClusterPlan.next(sight.observation());
        if (step instanceof ClusterStep.Done) {
            step = HeartbeatCheck.of(cluster, sight);
        }
        Optional<String> fault = connections.fault(cluster);
        if (fault.isPresent()) {
            // a node that is started or restarted now would not come back
            step = new ClusterStep.Wait(BAD_CERTIFICATE, fault.get());
        }
        if (nameTaken.isPresent()) {
            // as in a pause, the certificates and the groups go on
            step = nameTaken.get();
        } else if (!isPaused(cluster)) {
            execution.apply(wanted, sight);
            step = carryOut(step, wanted, sight);
        } else if (!(step instanceof ClusterStep.Done)) {
            step = new ClusterStep.Wait(PAUSED, "paused before: " + StepText.of(step));
        }
        tell(cluster, step);
        groups.seen(cluster);
        if (sight.observation().identity().isPresent()) {
            groups.follow(cluster, sight.readyNodes(), http.client());
        }
        return update(cluster, sight, step);
    }

    /** Certificates are renewed even while the operator is paused: otherwise the members would be lost. */
    private static boolean isPaused(GroupMembershipCluster cluster) {
        Map<String, String> annotations = cluster.getMetadata().getAnnotations();
        String value = annotations == null ? null : annotations.get(ApiGroup.PAUSED_ANNOTATION);
        return value != null && !value.equals("false");
    }

    /** Retries a failed reconcile forever, and reports the API server's message. */
    @Override
    public ErrorStatusUpdateControl<GroupMembershipCluster> updateErrorStatus(
            GroupMembershipCluster cluster, Context<GroupMembershipCluster> context, Exception failure) {
        Optional<ClusterStep.Wait> step = failed(failure);
        step.ifPresent(said -> tell(cluster, said));
        return step.map(said -> ErrorStatusUpdateControl.patchStatus(
                        withStatus(cluster, unseen(cluster, Status.UNKNOWN, said))))
                .orElseGet(ErrorStatusUpdateControl::defaultErrorProcessing);
    }

    /** Empty if there is nothing to report, or nobody to report it to. */
    private static Optional<ClusterStep.Wait> failed(Exception failure) {
        return switch (failure) {
            case InterruptedException _ -> Optional.empty();
            // somebody else has changed the object, or it is another cluster now: reconcile again
            case KubernetesClientException refusal
            when refusal.getStatus() == null || refusal.getCode() == HttpURLConnection.HTTP_CONFLICT ->
                Optional.empty();
            case KubernetesClientException refusal ->
                Optional.of(new ClusterStep.Wait(
                        REFUSED, String.valueOf(refusal.getStatus().getMessage())));
            default -> Optional.of(new ClusterStep.Wait(LOOK_FAILED, failure.toString()));
        };
    }

    private GroupMembershipClusterStatus unseen(GroupMembershipCluster cluster, Status ready, ClusterStep.Wait step) {
        return ClusterReport.unseen(
                cluster.getStatus(), ready, step, cluster.getMetadata().getGeneration(), clock.instant());
    }

    /** For a cluster that has no objects yet, and gets none. */
    private UpdateControl<GroupMembershipCluster> refuse(GroupMembershipCluster cluster, ClusterStep.Refuse refusal) {
        tell(cluster, refusal);
        return patch(
                        cluster,
                        ClusterReport.refusedUnseen(
                                cluster.getStatus(),
                                refusal,
                                cluster.getMetadata().getGeneration(),
                                clock.instant()))
                .rescheduleAfter(WHEN_DONE);
    }

    /** Reports a step that a node refused. A failed step is planned again at the next reconcile. */
    private ClusterStep carryOut(ClusterStep step, NodeResources wanted, ClusterObserver.Observed sight)
            throws InterruptedException {
        try {
            execution.carryOut(step, wanted, sight);
            return step;
        } catch (NodeAdmin.RefusedException e) {
            return new ClusterStep.Refuse("NodeRefused", StepText.of(step) + ": " + e.getMessage());
        } catch (KubernetesClientException e) {
            if (step instanceof ClusterStep.GrowVolume && e.getStatus() != null) {
                // the cluster works on its present volumes
                String back = sight.smallestClaim()
                        .map(size -> ". To take the change back, set spec.storage.size to " + size)
                        .orElse("");
                return new ClusterStep.Refuse(
                        REFUSED, StepText.of(step) + ": " + e.getStatus().getMessage() + back);
            }
            throw e;
        } catch (IOException e) {
            LOG.info("{}: {} failed: {}", sight.observation().names().name(), StepText.of(step), e.toString());
            return new ClusterStep.Wait(STEP_FAILED, StepText.of(step) + ": " + e.getMessage());
        }
    }

    private void tell(GroupMembershipCluster cluster, ClusterStep step) {
        switch (step) {
            case ClusterStep.Done _ -> {}
            case ClusterStep.Wait wait
            when WARNINGS.contains(wait.reason()) ->
                events.write(cluster, EventWriter.Type.WARNING, "Wait", wait.reason(), wait.message());
            case ClusterStep.Wait _ -> {}
            case ClusterStep.Refuse refusal ->
                events.write(cluster, EventWriter.Type.WARNING, "Refuse", refusal.reason(), refusal.message());
            default -> {
                LOG.info("{}: {}", cluster.getMetadata().getName(), StepText.of(step));
                events.write(cluster, EventWriter.Type.NORMAL, "Step", StepText.reason(step), StepText.of(step));
            }
        }
    }

    private UpdateControl<GroupMembershipCluster> update(
            GroupMembershipCluster cluster, ClusterObserver.Observed sight, ClusterStep step) {
        List<ClusterWarning> warnings = Stream.of(
                        ClusterWarning.of("CaNotPublished", connections.unpublished(cluster)), groups.warning(cluster))
                .flatMap(Optional::stream)
                .toList();
        warnings.forEach(warning -> events.warnWhileItLasts(cluster, warning.reason(), warning.message()));
        GroupMembershipClusterStatus.Builder before = cluster.getStatus().toBuilder();
        sight.smallestClaim().ifPresent(before::storageSize);
        GroupMembershipClusterStatus status = ClusterReport.of(
                before.build(),
                sight.observation(),
                step,
                sight.pods().values().stream()
                        .map(pod -> pod.getSpec().getContainers().getFirst().getImage())
                        .toList(),
                groups.counts(cluster),
                sight.observation().readyVoters() < sight.observation().wanted()
                        ? obstacles.first(sight)
                        : Optional.empty(),
                warnings,
                cluster.getMetadata().getGeneration(),
                clock.instant());
        status = ClusterReport.with(
                status, groups.findings(cluster), cluster.getMetadata().getGeneration(), clock.instant());
        Duration delay = switch (step) {
            case ClusterStep.Done _, ClusterStep.Refuse _ -> WHEN_DONE;
            case ClusterStep.Wait _ -> WHILE_WAITING;
            default -> AFTER_A_STEP;
        };
        return patch(
                        cluster,
                        ClusterReport.withPause(
                                status, isPaused(cluster), cluster.getMetadata().getGeneration(), clock.instant()))
                .rescheduleAfter(delay);
    }

    private static UpdateControl<GroupMembershipCluster> patch(
            GroupMembershipCluster cluster, GroupMembershipClusterStatus status) {
        if (status.equals(cluster.getStatus())) {
            return UpdateControl.noUpdate();
        }
        return UpdateControl.patchStatus(withStatus(cluster, status));
    }

    private static GroupMembershipCluster withStatus(
            GroupMembershipCluster cluster, GroupMembershipClusterStatus status) {
        GroupMembershipCluster patch = GroupMembershipCluster.of(
                cluster.getMetadata().getNamespace(), cluster.getMetadata().getName(), cluster.getSpec());
        // if another cluster has the name now, the API server refuses this
        patch.getMetadata().setUid(cluster.getMetadata().getUid());
        patch.setStatus(status);
        return patch;
    }

    /** Follows the groups of each cluster. */
    public interface ClusterGroups {
        /** Called at each reconcile of a cluster. */
        void seen(GroupMembershipCluster cluster);

        /**
         * Called at each reconcile of a formed cluster.
         *
         * @param nodes base URLs of the nodes that are ready
         * @param http the client for these nodes; a different one if another cluster has the name now
         */
        void follow(GroupMembershipCluster cluster, List<URI> nodes, HttpClient http);

        Optional<ClusterReport.Counts> counts(GroupMembershipCluster cluster);

        /** The conditions about its namespaces; none while they are unknown. */
        List<Finding> findings(GroupMembershipCluster cluster);

        /** What keeps its nodes from reading the pods of members. */
        Optional<ClusterWarning> warning(GroupMembershipCluster cluster);
    }
}
