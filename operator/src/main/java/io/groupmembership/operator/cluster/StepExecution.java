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
import io.groupmembership.operator.kubernetes.Ownership;
import io.groupmembership.protocol.api.ConfigurationRequest;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.api.RecoverRequest;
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
final class StepExecution {
    private static final String WITHOUT_WISH =
            "{\"metadata\":{\"annotations\":{\"" + ApiGroup.RECOVER_FROM_ANNOTATION + "\":null}}}";

    private final KubernetesClient kubernetes;

    /** Repeats no refused request: by then, another node may be the right one to restart. */
    private final KubernetesClient once;

    private final SecureRandom random = new SecureRandom();
    private final AppliedObjects applied = new AppliedObjects(System::nanoTime);

    StepExecution(KubernetesClient kubernetes) {
        this.kubernetes = kubernetes;
        this.once = kubernetes
                .newClient(
                        new RequestConfigBuilder(kubernetes.getConfiguration().getRequestConfig())
                                .withRequestRetryBackoffLimit(0)
                                .build())
                .adapt(KubernetesClient.class);
    }

    /**
     * What Kubernetes has refused.
     *
     * @param holdsPods whether that was something that nodes need, so that none may be started or restarted
     */
    record Refusals(List<KubernetesClientException> all, boolean holdsPods) {}

    /** Whether {@link #apply} or {@link #carryOut} would change anything. */
    boolean hasWork(ClusterStep step, NodeResources wanted, ClusterObserver.Observed sight) {
        return !(step instanceof ClusterStep.Done
                        || step instanceof ClusterStep.Wait
                        || step instanceof ClusterStep.Refuse)
                || Stream.concat(wanted.needed(), wanted.others()).anyMatch(applied::isDue)
                || sight.identities().stream().anyMatch(StepExecution::hasInstance)
                || sight.claims().stream().anyMatch(StepExecution::lacksLabel)
                || dueStatefulSet(wanted, sight).isPresent();
    }

    /** Updates the cluster's objects if they are due, but keeps the number of nodes. Each may fail by itself. */
    Refusals apply(NodeResources wanted, ClusterObserver.Observed sight) {
        List<KubernetesClientException> refused = new ArrayList<>();
        each(wanted.needed().filter(applied::isDue), this::apply, refused);
        boolean holdsPods = !refused.isEmpty();
        each(wanted.others().filter(applied::isDue), this::apply, refused);
        each(sight.identities().stream().filter(StepExecution::hasInstance), this::dropInstance, refused);
        each(sight.claims().stream().filter(StepExecution::lacksLabel), this::label, refused);
        each(dueStatefulSet(wanted, sight).stream().filter(_ -> !holdsPods), this::apply, refused);
        return new Refusals(refused, holdsPods);
    }

    private Optional<StatefulSet> dueStatefulSet(NodeResources wanted, ClusterObserver.Observed sight) {
        return sight.statefulSet()
                .flatMap(there -> Optional.of(
                                statefulSet(wanted, sight, there.getSpec().getReplicas()))
                        .filter(same -> applied.isDue(same, there)));
    }

    private static <T> void each(Stream<T> objects, Consumer<T> write, List<KubernetesClientException> refused) {
        objects.forEach(object -> {
            try {
                write.accept(object);
            } catch (KubernetesClientException e) {
                refused.add(e);
            }
        });
    }

    private static StatefulSet statefulSet(NodeResources wanted, ClusterObserver.Observed sight, int replicas) {
        StatefulSet set = wanted.statefulSet(replicas, sight.spreadRelaxed());
        // Kubernetes refuses to change the claims of an existing StatefulSet
        sight.statefulSet()
                .filter(wanted::hasOtherClaims)
                .ifPresent(there ->
                        set.getSpec().setVolumeClaimTemplates(there.getSpec().getVolumeClaimTemplates()));
        return set;
    }

    /** Removes a label that older operators set. */
    private void dropInstance(Secret identity) {
        Ownership.update(
                kubernetes,
                new SecretBuilder(identity)
                        .editMetadata()
                        .removeFromLabels(ClusterNames.INSTANCE_LABEL)
                        .endMetadata()
                        .build());
    }

    private static boolean hasInstance(Secret identity) {
        return Ownership.isOurs(identity)
                && identity.getMetadata().getLabels().containsKey(ClusterNames.INSTANCE_LABEL);
    }

    /**
     * Keeps a claim of the StatefulSet ours after a restore. The label is not in the StatefulSet's template for claims,
     * because that can't change, and older operators could not apply theirs after a roll-back.
     */
    private void label(PersistentVolumeClaim claim) {
        patch(claim, Map.of(ApiGroup.MANAGED_BY_LABEL, ApiGroup.OPERATOR), Map.of());
    }

    private static boolean lacksLabel(PersistentVolumeClaim claim) {
        return Ownership.isOurs(claim) && !Ownership.isLabelled(claim) && ClusterObserver.mayHaveData(claim);
    }

    private void apply(HasMetadata object) {
        applied.applied(object, Ownership.apply(kubernetes, object));
    }

    /**
     * @throws NodeAdmin.RefusedException if a node refuses
     * @throws IOException if a node could not be reached, or its response was lost
     */
    void carryOut(ClusterStep step, NodeResources wanted, ClusterObserver.Observed sight)
            throws IOException, InterruptedException {
        ClusterObservation seen = sight.observation();
        NodeAdmin nodes = new NodeAdmin(sight.http());
        switch (step) {
            case ClusterStep.DrawHeartbeatSecret _ ->
                kubernetes.resource(wanted.heartbeatSecret(random)).create();
            case ClusterStep.RaiseReplicas raise -> apply(statefulSet(wanted, sight, raise.replicas()));
            case ClusterStep.LowerReplicas lower -> apply(statefulSet(wanted, sight, lower.replicas()));
            case ClusterStep.DropClaim claim -> sight.claim(claim.ordinal()).ifPresent(this::delete);
            case ClusterStep.DropStatefulSet _ -> sight.statefulSet().ifPresent(this::delete);
            case ClusterStep.RecordIdentity identity ->
                createOnly(
                        seen.names(),
                        seen.names().identitySecret(0),
                        new ClusterIdentity(
                                UUID.randomUUID().toString(), identity.founder(), identity.recoveryEpoch()));
            case ClusterStep.RecordRecovery recovery ->
                createOnly(
                        seen.names(),
                        seen.names().identitySecret(recovery.recoveryEpoch()),
                        new ClusterIdentity(
                                seen.identity().orElseThrow().clusterId(),
                                recovery.survivor(),
                                recovery.recoveryEpoch()));
            case ClusterStep.Recover recover ->
                nodes.recover(
                        address(sight, recover.nodeId()),
                        new RecoverRequest(
                                recover.peerId(), seen.identity().orElseThrow().clusterId(), recover.recoveryEpoch()));
            case ClusterStep.ForgetRecovery _ ->
                kubernetes
                        .resources(GroupMembershipCluster.class)
                        .inNamespace(seen.names().namespace())
                        .withName(seen.names().name())
                        .patch(PatchContext.of(PatchType.JSON_MERGE), WITHOUT_WISH);
            case ClusterStep.Form form -> form(nodes, form, seen, sight);
            case ClusterStep.Configure change ->
                nodes.configure(
                        leaderAddress(sight),
                        new ConfigurationRequest(new ArrayList<>(change.expected()), new ArrayList<>(change.peers())));
            case ClusterStep.MoveLeadership move -> nodes.moveLeadership(address(sight, move.from()), move.to());
            case ClusterStep.DeleteVolume volume ->
                sight.claim(volume.ordinal()).ifPresent(this::delete);
            case ClusterStep.GrowVolume volume ->
                sight.claim(volume.ordinal()).ifPresent(claim -> enlarge(claim, wanted.volumeSize()));
            case ClusterStep.RestartPod restart ->
                evict(Objects.requireNonNull(sight.pods().get(restart.nodeId())));
            case ClusterStep.Wait _, ClusterStep.Refuse _, ClusterStep.Done _ -> {}
        }
    }

    private static void form(
            NodeAdmin nodes, ClusterStep.Form form, ClusterObservation seen, ClusterObserver.Observed sight)
            throws IOException, InterruptedException {
        ClusterIdentity identity = seen.identity().orElseThrow();
        nodes.form(
                address(sight, form.nodeId()),
                new FormRequest(
                        form.peerId(),
                        identity.clusterId(),
                        seen.names().name(),
                        identity.recoveryEpoch(),
                        form.founder(),
                        form.minimumPeers()));
    }

    /** Fails if it exists, so that two operators can't both create one. */
    private void createOnly(ClusterNames names, String name, ClusterIdentity identity) {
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

    private void enlarge(PersistentVolumeClaim claim, Quantity size) {
        patch(claim, Map.of(), Map.of("resources", Map.of("requests", Map.of("storage", size))));
    }

    /** The UID makes it fail for a newer claim with the same name. */
    private void patch(PersistentVolumeClaim claim, Map<String, String> labels, Map<String, ?> spec) {
        Map<String, ?> patch =
                Map.of("metadata", Map.of("uid", claim.getMetadata().getUid(), "labels", labels), "spec", spec);
        kubernetes
                .resource(claim)
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        kubernetes.getKubernetesSerialization().asJson(patch));
    }

    /** The nodes' disruption budget does not allow an eviction now. */
    static final class BudgetSpentException extends IOException {}

    /** Spends the same budget as a drain, so the API server lets only one of the two take a node. */
    private void evict(Pod pod) throws BudgetSpentException {
        Eviction eviction = new EvictionBuilder()
                .withNewMetadata()
                .withNamespace(pod.getMetadata().getNamespace())
                .withName(pod.getMetadata().getName())
                .endMetadata()
                .withDeleteOptions(new DeleteOptionsBuilder()
                        .withNewPreconditions()
                        .withUid(Ownership.require(pod).getMetadata().getUid())
                        .endPreconditions()
                        .build())
                .build();
        if (!once.pods().resource(pod).evict(eviction)) {
            throw new BudgetSpentException();
        }
    }

    private void delete(HasMetadata seen) {
        Ownership.delete(kubernetes, seen);
    }

    static String leaderAddress(ClusterObserver.Observed sight) throws IOException {
        return address(
                sight,
                sight.observation()
                        .leader()
                        .orElseThrow(() -> new IOException("no node leads at the moment"))
                        .nodeId());
    }

    private static String address(ClusterObserver.Observed sight, String nodeId) throws IOException {
        return sight.address(nodeId).orElseThrow(() -> new IOException(nodeId + " has no address at the moment"));
    }
}
