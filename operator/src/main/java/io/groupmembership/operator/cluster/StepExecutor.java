package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.Eviction;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.cluster.manifests.NodeManifests;
import io.groupmembership.operator.cluster.plan.ClusterIdentity;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.cluster.plan.ClusterObservation;
import io.groupmembership.operator.cluster.plan.ClusterStep;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.api.RecoverRequest;
import io.groupmembership.protocol.api.ResetRequest;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Carries out steps. Each is conditional on what was observed, so a late one changes nothing. */
final class StepExecutor {
    private static final String REMOVE_RECOVER_ANNOTATION =
            "{\"metadata\":{\"annotations\":{\"" + ApiGroup.RECOVER_FROM_ANNOTATION + "\":null}}}";

    private final KubernetesClient kubernetes;

    /** This client does not retry a refused eviction, because by then another node may be the right one to restart. */
    private final KubernetesClient withoutRetries;

    private final SecureRandom random = new SecureRandom();
    private final LastAppliedCache applied = new LastAppliedCache(System::nanoTime);

    StepExecutor(KubernetesClient kubernetes) {
        this.kubernetes = kubernetes;
        this.withoutRetries = kubernetes
                .newClient(
                        new RequestConfigBuilder(kubernetes.getConfiguration().getRequestConfig())
                                .withRequestRetryBackoffLimit(0)
                                .build())
                .adapt(KubernetesClient.class);
    }

    /**
     * What Kubernetes has refused.
     *
     * @param blocksPodStarts whether that was something that nodes need, so that none may be started or restarted
     */
    record Refusals(List<KubernetesClientException> all, boolean blocksPodStarts) {}

    /** Whether {@link #apply} or {@link #execute} would change anything. */
    boolean hasWork(ClusterStep step, NodeManifests manifests, ClusterObserver.Snapshot snapshot) {
        return !(step instanceof ClusterStep.Done
                        || step instanceof ClusterStep.Wait
                        || step instanceof ClusterStep.Refuse)
                || Stream.concat(manifests.requiredObjects(), manifests.auxiliaryObjects())
                        .anyMatch(applied::isDue)
                || snapshot.identities().stream().anyMatch(StepExecutor::hasInstanceLabel)
                || snapshot.pvcs().stream().anyMatch(StepExecutor::lacksLabel)
                || dueStatefulSet(manifests, snapshot).isPresent();
    }

    /** Updates the cluster's objects if they are due, but keeps the number of nodes. Each may fail by itself. */
    Refusals apply(NodeManifests manifests, ClusterObserver.Snapshot snapshot) {
        List<KubernetesClientException> refused = new ArrayList<>();
        writeEach(manifests.requiredObjects().filter(applied::isDue), this::apply, refused);
        boolean blocksPodStarts = !refused.isEmpty();
        writeEach(manifests.auxiliaryObjects().filter(applied::isDue), this::apply, refused);
        writeEach(
                snapshot.identities().stream().filter(StepExecutor::hasInstanceLabel),
                this::removeInstanceLabel,
                refused);
        writeEach(snapshot.pvcs().stream().filter(StepExecutor::lacksLabel), this::label, refused);
        writeEach(dueStatefulSet(manifests, snapshot).stream().filter(_ -> !blocksPodStarts), this::apply, refused);
        return new Refusals(refused, blocksPodStarts);
    }

    private Optional<StatefulSet> dueStatefulSet(NodeManifests manifests, ClusterObserver.Snapshot snapshot) {
        return snapshot.statefulSet()
                .flatMap(actual -> Optional.of(statefulSet(
                                manifests, snapshot, actual.getSpec().getReplicas()))
                        .filter(same -> applied.isDue(same, actual)));
    }

    private static <T> void writeEach(Stream<T> objects, Consumer<T> write, List<KubernetesClientException> refused) {
        objects.forEach(object -> {
            try {
                write.accept(object);
            } catch (KubernetesClientException e) {
                refused.add(e);
            }
        });
    }

    private static StatefulSet statefulSet(NodeManifests manifests, ClusterObserver.Snapshot snapshot, int replicas) {
        StatefulSet set = manifests.statefulSet(replicas, snapshot.spreadRelaxed(), snapshot.statefulSet());
        // Kubernetes refuses to change the PVCs of an existing StatefulSet
        snapshot.statefulSet()
                .filter(manifests::pvcTemplateDiffers)
                .ifPresent(actual ->
                        set.getSpec().setVolumeClaimTemplates(actual.getSpec().getVolumeClaimTemplates()));
        return set;
    }

    /** Removes a label that older operators set. */
    private void removeInstanceLabel(Secret identity) {
        OwnershipGuard.update(
                kubernetes,
                new SecretBuilder(identity)
                        .editMetadata()
                        .removeFromLabels(ClusterNames.INSTANCE_LABEL)
                        .endMetadata()
                        .build());
    }

    private static boolean hasInstanceLabel(Secret identity) {
        return OwnershipGuard.isOurs(identity)
                && identity.getMetadata().getLabels().containsKey(ClusterNames.INSTANCE_LABEL);
    }

    /**
     * Keeps a PVC of the StatefulSet ours after a restore. The label is not in the StatefulSet's template for PVCs,
     * because that can't change, and older operators could not apply theirs after a roll-back.
     */
    private void label(PersistentVolumeClaim pvc) {
        patch(pvc, Map.of(ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR), Map.of());
    }

    private static boolean lacksLabel(PersistentVolumeClaim pvc) {
        return OwnershipGuard.isOurs(pvc) && !OwnershipGuard.isLabelled(pvc) && ClusterObserver.mayHaveData(pvc);
    }

    private void apply(HasMetadata object) {
        applied.recordApplied(object, OwnershipGuard.apply(kubernetes, object));
    }

    /**
     * Makes the one change that the step describes.
     *
     * @throws NodeAdminClient.NodeRefusedException if a node refuses
     * @throws IOException if a node could not be reached, or its response was lost
     */
    void execute(ClusterStep step, NodeManifests manifests, ClusterObserver.Snapshot snapshot)
            throws IOException, InterruptedException {
        ClusterObservation observed = snapshot.observation();
        NodeAdminClient nodes = new NodeAdminClient(snapshot.http());
        switch (step) {
            case ClusterStep.DrawHeartbeatSecret _ ->
                kubernetes.resource(manifests.heartbeatSecret(random)).create();
            case ClusterStep.RaiseReplicas raise -> apply(statefulSet(manifests, snapshot, raise.replicas()));
            case ClusterStep.LowerReplicas lower -> {
                confirmConfiguration(nodes, snapshot);
                apply(statefulSet(manifests, snapshot, lower.replicas()));
            }
            case ClusterStep.DropClaim pvc -> snapshot.pvc(pvc.ordinal()).ifPresent(this::delete);
            case ClusterStep.DropStatefulSet _ -> snapshot.statefulSet().ifPresent(this::delete);
            case ClusterStep.RecordIdentity identity ->
                createIdentitySecret(
                        observed.names(),
                        observed.names().identitySecret(0),
                        new ClusterIdentity(
                                UUID.randomUUID().toString(), identity.founder(), identity.recoveryEpoch()));
            case ClusterStep.RecordRecovery recovery ->
                createIdentitySecret(
                        observed.names(),
                        observed.names().identitySecret(recovery.recoveryEpoch()),
                        new ClusterIdentity(
                                observed.identity().orElseThrow().clusterId(),
                                recovery.survivor(),
                                recovery.recoveryEpoch()));
            case ClusterStep.Recover recover ->
                nodes.recover(
                        address(snapshot, recover.nodeId()),
                        new RecoverRequest(
                                recover.peerId(),
                                observed.identity().orElseThrow().clusterId(),
                                recover.recoveryEpoch()));
            case ClusterStep.ForgetRecovery _ ->
                kubernetes
                        .resources(GroupMembershipCluster.class)
                        .inNamespace(observed.names().namespace())
                        .withName(observed.names().name())
                        .patch(PatchContext.of(PatchType.JSON_MERGE), REMOVE_RECOVER_ANNOTATION);
            case ClusterStep.Reset reset ->
                nodes.reset(address(snapshot, reset.nodeId()), resetRequest(reset, observed));
            case ClusterStep.Form form -> form(nodes, form, observed, snapshot);
            case ClusterStep.Configure change ->
                nodes.configure(
                        leaderAddress(snapshot),
                        new ConfigurationRequest(new ArrayList<>(change.expected()), new ArrayList<>(change.peers())));
            case ClusterStep.MoveLeadership move -> nodes.moveLeadership(address(snapshot, move.from()), move.to());
            case ClusterStep.DeleteVolume volume ->
                snapshot.pvc(volume.ordinal()).ifPresent(this::delete);
            case ClusterStep.GrowVolume volume ->
                snapshot.pvc(volume.ordinal()).ifPresent(pvc -> enlarge(pvc, manifests.volumeSize()));
            case ClusterStep.RestartPod restart ->
                evict(Objects.requireNonNull(snapshot.pods().get(restart.nodeId())));
            case ClusterStep.Wait _, ClusterStep.Refuse _, ClusterStep.Done _ -> {}
        }
    }

    /**
     * Requests the observed configuration, which changes nothing. The leader refuses if it is still adding a peer for an
     * earlier operator, which its state does not show. That peer must keep its pod.
     */
    private static void confirmConfiguration(NodeAdminClient nodes, ClusterObserver.Snapshot snapshot)
            throws IOException, InterruptedException {
        List<RaftState.Peer> peers = snapshot.observation().configuration();
        List<String> peerIds =
                peers.stream().map(RaftState.Peer::peerId).sorted().toList();
        nodes.configure(
                leaderAddress(snapshot), new ConfigurationRequest(new ArrayList<>(peerIds), new ArrayList<>(peers)));
    }

    private static ResetRequest resetRequest(ClusterStep.Reset reset, ClusterObservation observed) {
        ClusterIdentity identity = observed.identity().orElseThrow();
        long stateBytes = observed.leader().map(RaftState::limits).stream()
                .flatMap(List::stream)
                .filter(limit -> limit.name().equals(RaftState.Limit.DISK))
                .mapToLong(RaftState.Limit::used)
                .sum();
        return new ResetRequest(
                reset.peerId(),
                identity.clusterId(),
                identity.recoveryEpoch(),
                new ArrayList<>(observed.configuration()),
                stateBytes);
    }

    private static void form(
            NodeAdminClient nodes,
            ClusterStep.Form form,
            ClusterObservation observed,
            ClusterObserver.Snapshot snapshot)
            throws IOException, InterruptedException {
        ClusterIdentity identity = observed.identity().orElseThrow();
        nodes.form(
                address(snapshot, form.nodeId()),
                new FormRequest(
                        form.peerId(),
                        identity.clusterId(),
                        observed.names().name(),
                        identity.recoveryEpoch(),
                        form.founder(),
                        form.minimumPeers()));
    }

    /** Creates the Secret. This fails if it exists, so that two operators can't both create one. */
    private void createIdentitySecret(ClusterNames names, String name, ClusterIdentity identity) {
        Secret secret = new SecretBuilder()
                .withNewMetadata()
                .withNamespace(names.namespace())
                .withName(name)
                .withLabels(names.labelsWithoutOwner())
                .endMetadata()
                .withType(ApiGroup.NAME + "/cluster-identity")
                .withImmutable(true)
                .withStringData(Map.of(
                        "clusterId",
                        identity.clusterId(),
                        "founder",
                        identity.founder(),
                        "recoveryEpoch",
                        Long.toString(identity.recoveryEpoch())))
                .build();
        kubernetes.resource(secret).create();
    }

    private void enlarge(PersistentVolumeClaim pvc, Quantity size) {
        patch(pvc, Map.of(), Map.of("resources", Map.of("requests", Map.of("storage", size))));
    }

    /** Patches a PVC. The patch names the UID, so it fails for a newer PVC with the same name. */
    private void patch(PersistentVolumeClaim pvc, Map<String, String> labels, Map<String, ?> spec) {
        Map<String, ?> patch =
                Map.of("metadata", Map.of("uid", pvc.getMetadata().getUid(), "labels", labels), "spec", spec);
        kubernetes
                .resource(pvc)
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        kubernetes.getKubernetesSerialization().asJson(patch));
    }

    /** The nodes' disruption budget does not allow an eviction now. */
    static final class DisruptionBudgetException extends IOException {}

    /**
     * Evicts a node's pod. That uses the same disruption budget as {@code kubectl drain}, so the API server lets only
     * one of the two take a node down.
     */
    private void evict(Pod pod) throws DisruptionBudgetException {
        Eviction eviction = new EvictionBuilder()
                .withNewMetadata()
                .withNamespace(pod.getMetadata().getNamespace())
                .withName(pod.getMetadata().getName())
                .endMetadata()
                .withDeleteOptions(new DeleteOptionsBuilder()
                        .withNewPreconditions()
                        .withUid(OwnershipGuard.requireOurs(pod).getMetadata().getUid())
                        .endPreconditions()
                        .build())
                .build();
        if (!withoutRetries.pods().resource(pod).evict(eviction)) {
            throw new DisruptionBudgetException();
        }
    }

    private void delete(HasMetadata seen) {
        OwnershipGuard.delete(kubernetes, seen);
    }

    static String leaderAddress(ClusterObserver.Snapshot snapshot) throws IOException {
        return address(
                snapshot,
                snapshot.observation()
                        .leader()
                        .orElseThrow(() -> new IOException("no node leads at the moment"))
                        .nodeId());
    }

    private static String address(ClusterObserver.Snapshot snapshot, String nodeId) throws IOException {
        return snapshot.address(nodeId).orElseThrow(() -> new IOException(nodeId + " has no address at the moment"));
    }
}
