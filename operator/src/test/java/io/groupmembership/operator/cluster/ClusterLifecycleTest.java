package io.groupmembership.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.operator.certificate.CertificateTimes;
import io.groupmembership.operator.cluster.manifests.NodeManifests;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.connection.WriteGate;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.operator.pod.PodList;
import io.groupmembership.operator.settings.DefaultImage;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The real reconciler forms, scales, restarts and repairs a cluster on an API server in memory. It takes turns with a
 * model of Kubernetes, and no turn may cost the nodes their majority or break a rule of {@link FakeNodes}.
 */
class ClusterLifecycleTest {
    private static final ClusterNames NAMES = new ClusterNames("shop", "demo");
    private static final int MAX_TURNS = 60;

    private final ApiServerInMemory server = new ApiServerInMemory();
    private final KubernetesClient kubernetes = server.client();
    private final FakeNodes nodes = new FakeNodes(NAMES);
    private final FakeStatefulSetController controller = new FakeStatefulSetController(kubernetes, NAMES, nodes);
    private final List<PodInfo> members = new CopyOnWriteArrayList<>();
    private final NodeConnections connections = new NodeConnections(
            kubernetes,
            WatchedNamespaces.ALL,
            new PodList(members),
            new CertificateTimes(Duration.ofDays(90), Duration.ofMinutes(5), Duration.ofMinutes(10)),
            InstantSource.system(),
            new WriteGate(),
            _ -> nodes.client());
    private ClusterReconciler reconciler = newReconciler();
    private boolean restartsOperator;

    ClusterLifecycleTest() throws IOException {}

    @AfterEach
    void close() {
        connections.clusters().forEach(connections::forget);
        nodes.close();
        server.close();
    }

    @Test
    void retainedVolumesServeNewPeersAlthoughTheOperatorRestartsAtEachStep() throws Exception {
        form(3);
        scale(5);
        List<String> pvcs = controller.pvcUids();
        List<String> peers = nodes.peerIds();
        nodes.elect(3);
        restartsOperator = true;

        int before = steps().size();
        scale(3);
        assertThat(steps().stream().skip(before).map(Event::getReason))
                .containsExactly("MoveLeadership", "Configure", "Configure", "LowerReplicas");
        assertThat(controller.pvcUids()).hasSize(5).isEqualTo(pvcs);
        scale(5);

        assertThat(controller.pvcUids()).isEqualTo(pvcs);
        assertThat(nodes.peerIds()).containsAll(peers.subList(0, 3)).doesNotContainAnyElementsOf(peers.subList(3, 5));
    }

    @Test
    void aScaleDownThatIsReversedAfterAnyStepFinishes() throws Exception {
        form(3);
        changeSpec("'storage': {'whenScaled': 'Delete'}");
        String first = controller.pvcUids().getFirst();

        for (int turns = 1; turns <= 4; turns++) {
            changeSpec("'replicas': 1");
            takeTurns(turns);
            scale(3);
        }
        scale(1);

        assertThat(controller.pvcUids()).containsExactly(first);
    }

    @Test
    void aPeerThatIsStillBeingAddedKeepsItsPodIfTheScaleUpIsReversed() throws Exception {
        form(1);
        nodes.setChanging(true);
        changeSpec("'replicas': 3");
        awaitReason("NodeRefused");

        changeSpec("'replicas': 1");
        takeTurns(2);
        assertThat(controller.pods()).hasSize(3);

        nodes.setChanging(false);
        scale(1);
    }

    enum Damage {
        DELETED,
        EDITED
    }

    static Stream<Arguments> damages() {
        return Stream.of(
                        "StatefulSet/demo",
                        "Service/demo",
                        "Service/demo-nodes",
                        "PodDisruptionBudget/demo",
                        "ServiceAccount/demo-node",
                        "RoleBinding/demo-node",
                        "ClusterRoleBinding/" + NAMES.reviewerBinding())
                .flatMap(object -> Stream.of(Damage.values()).map(damage -> Arguments.of(object, damage)));
    }

    /** A new operator applies all objects at once, as a running one does every minute. */
    @ParameterizedTest
    @MethodSource("damages")
    void anObjectIsRestoredWithAndWithoutAMajority(String name, Damage damage) throws Exception {
        form(3);
        List<String> pvcs = controller.pvcUids();
        List<String> peers = nodes.peerIds();
        Resource<HasMetadata> object = ownedObject(name);
        JsonNode before = contents(object.get());
        restartsOperator = true;

        for (String reason : List.of("AllNodesReady", "QuorumLost")) {
            if (reason.equals("QuorumLost")) {
                controller.disconnect(1);
                controller.disconnect(2);
            }
            switch (damage) {
                case DELETED -> object.delete();
                case EDITED -> object.edit(ClusterLifecycleTest::edit);
            }
            assertThat(contents(object.get())).isNotEqualTo(before);

            takeTurnsUntil(() ->
                    contents(object.get()).equals(before) && ready().getReason().equals(reason));

            assertThat(controller.pvcUids()).isEqualTo(pvcs);
            assertThat(nodes.peerIds()).isEqualTo(peers);
        }
    }

    enum Repair {
        RESTORED,
        GENERATED,
        NONE
    }

    /** Users may change the secrets of the heartbeats, and nothing can replace the cluster's identity. */
    @ParameterizedTest
    @CsvSource(textBlock = """
        ConfigMap/groupmembership-ca.shop.demo, DELETED, RESTORED
        ConfigMap/groupmembership-ca.shop.demo, EDITED,  RESTORED
        Secret/demo-ca,                         DELETED, GENERATED
        Secret/demo-ca,                         EDITED,  GENERATED
        Secret/demo-node-tls,                   DELETED, GENERATED
        Secret/demo-node-tls,                   EDITED,  GENERATED
        Secret/demo-operator-tls,               DELETED, GENERATED
        Secret/demo-operator-tls,               EDITED,  GENERATED
        Secret/demo-metrics-tls,                DELETED, GENERATED
        Secret/demo-metrics-tls,                EDITED,  GENERATED
        Secret/demo-heartbeat,                  DELETED, GENERATED
        Secret/demo-heartbeat,                  EDITED,  NONE
        Secret/demo-identity,                   DELETED, NONE
        """)
    void aSecretOrBundleFollowsItsOwnRuleWithAndWithoutAMajority(String name, Damage damage, Repair repair)
            throws Exception {
        form(3);
        List<String> pvcs = controller.pvcUids();
        List<String> peers = nodes.peerIds();
        Resource<HasMetadata> object = ownedObject(name);
        JsonNode original = contents(object.get());
        restartsOperator = true;

        for (boolean hasMajority : List.of(true, false)) {
            if (!hasMajority) {
                controller.disconnect(1);
                controller.disconnect(2);
            }
            JsonNode before = contents(object.get());
            switch (damage) {
                case DELETED -> object.delete();
                case EDITED -> object.edit(ClusterLifecycleTest::edit);
            }
            JsonNode damaged = contents(object.get());
            assertThat(damaged).isNotEqualTo(original);
            // as after a restart, the operator checks the certificates at once
            connections.clusters().forEach(connections::forget);

            takeTurns(3);

            JsonNode after = contents(object.get());
            switch (repair) {
                case RESTORED -> assertThat(after).isEqualTo(original);
                case GENERATED -> assertThat(after).isNotEqualTo(before).isNotEqualTo(damaged);
                case NONE -> assertThat(after).isEqualTo(damaged);
            }
            assertThat(controller.pvcUids()).isEqualTo(pvcs);
            assertThat(nodes.peerIds()).isEqualTo(peers);
        }
    }

    /** @param name as in {@code Service/demo} */
    private Resource<HasMetadata> ownedObject(String name) {
        return new NodeManifests(cluster().get(), new DefaultImage("node:1"), false)
                .allNamedObjects()
                .filter(one ->
                        name.equals(one.getKind() + "/" + one.getMetadata().getName()))
                .<Resource<HasMetadata>>map(kubernetes::resource)
                .findFirst()
                .orElseThrow();
    }

    private static HasMetadata edit(HasMetadata object) {
        switch (object) {
            case StatefulSet set -> {
                set.getSpec().setReplicas(1);
                set.getSpec().getUpdateStrategy().setType("RollingUpdate");
                set.getSpec().getTemplate().getMetadata().getLabels().remove(ApiGroup.MANAGED_BY_LABEL);
                PodSpec pod = set.getSpec().getTemplate().getSpec();
                pod.setServiceAccountName("default");
                pod.getNodeSelector().put("kubernetes.io/os", "windows");
                pod.getContainers().getFirst().setImage("other:1");
                pod.getContainers().getFirst().setReadinessProbe(null);
            }
            case Secret secret -> secret.setData(Map.of("other", "b3RoZXI="));
            case ConfigMap map -> map.setData(Map.of("ca.crt", "other"));
            case Service service -> service.getSpec().getSelector().put(ClusterNames.CLUSTER_LABEL, "other");
            case PodDisruptionBudget budget -> budget.getSpec().setMaxUnavailable(new IntOrString(3));
            case ServiceAccount account -> account.setAutomountServiceAccountToken(true);
            case RoleBinding binding -> binding.setSubjects(List.of());
            case ClusterRoleBinding binding -> binding.setSubjects(List.of());
            default -> throw new IllegalArgumentException(object.getKind());
        }
        return object;
    }

    private JsonNode contents(@Nullable HasMetadata object) {
        return object == null
                ? MissingNode.getInstance()
                : kubernetes
                        .getKubernetesSerialization()
                        .convertValue(object, ObjectNode.class)
                        .without(List.of("metadata", "status"));
    }

    enum Obstacle {
        USERS_PVC("your PVC data-demo-3 already has a Raft log"),
        FOREIGN_VOLUME("the volume of demo-3 belongs to cluster other"),
        NO_ROOM("the volume needs 9 MiB more");

        private final String message;

        Obstacle(String message) {
            this.message = message;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRefusedNodeKeepsItsDataAndBlocksNeitherARepairNorScalingBack(Obstacle obstacle) throws Exception {
        form(5);
        scale(3);
        FakeNodes.Volume volume = controller.volume(3);
        String peerId = volume.peerId;
        switch (obstacle) {
            case USERS_PVC -> disown(3);
            case FOREIGN_VOLUME -> volume.clusterId = "other";
            case NO_ROOM -> volume.resetStatus = 409;
        }

        changeSpec("'replicas': 5");
        awaitReason("StaleVolume");
        assertThat(ready().getMessage()).contains(obstacle.message, "data-demo-3");
        assertThat(cluster().get().getStatus().leader()).isEqualTo("demo-0");

        controller.deleteVolume(1);
        takeTurnsUntil(() -> nodes.isReady(1));
        scale(3);

        assertThat(controller.volume(3).peerId).isEqualTo(peerId);
    }

    @Test
    void aUsersPvcIsNeitherDeletedNorResized() throws Exception {
        form(3);
        disown(2);
        List<String> pvcs = controller.pvcUids();

        changeSpec("'storage': {'whenScaled': 'Delete', 'size': '2Gi'}");
        awaitReason("AllNodesReady");
        assertThat(IntStream.range(0, 3)
                        .mapToObj(ordinal -> NodeManifests.size(
                                        controller.pvc(ordinal).get())
                                .orElseThrow()
                                .toString()))
                .containsExactly("2Gi", "2Gi", "1Gi");
        scale(1);

        assertThat(controller.pvcUids()).containsExactly(pvcs.get(0), pvcs.get(2));
    }

    @Test
    void aNewImageRestartsOneNodeAtATimeWithinTheDisruptionBudgetAndTheLeaderLast() throws Exception {
        form(3);
        List<String> peers = nodes.peerIds();
        Map<Integer, Pod> pods = controller.pods();
        server.allowEvictions(false);

        changeSpec("'image': 'node:2'");
        awaitReason("DisruptionBudget");
        assertThat(controller.pods()).isEqualTo(pods);
        int before = steps().size();
        server.allowEvictions(true);
        awaitReason("AllNodesReady");

        assertThat(steps().stream().skip(before).map(event -> event.getNote().replaceFirst(":.*", "")))
                .containsExactly(
                        "restart demo-1", "restart demo-2", "move leadership from demo-0 to demo-1", "restart demo-0");
        assertThat(cluster().get().getStatus().image()).isEqualTo("node:2");
        assertThat(nodes.peerIds()).isEqualTo(peers);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        {}                                               | cpu=300m memory=384Mi | memory=2Gi
        {'requests': {'cpu': '1'}}                       | cpu=1 memory=384Mi    | memory=2Gi
        {'limits': {'cpu': '2'}}                         | memory=384Mi          | cpu=2 memory=2Gi
        {'limits': {'memory': '4Gi'}}                    | cpu=300m              | memory=4Gi
        {'requests': {'cpu': '0', 'memory': '3Gi'}}      | cpu=0 memory=3Gi      | ""
        """)
    void aResourceThatTheSpecDoesNotNameKeepsItsDefaults(String resources, String requests, String limits)
            throws Exception {
        create();
        changeSpec("'resources': " + resources);
        scale(1);

        assertResources(requests, limits);
    }

    @Test
    void aPartialChangeOfTheResourcesKeepsTheOtherDefaults() throws Exception {
        form(3);

        changeSpec("'resources': {'requests': {'cpu': '1'}}");
        takeTurns(2);

        assertResources("cpu=1 memory=384Mi", "memory=2Gi");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        {'requests': {'cpu': '1'}}    | cpu=1 memory=384Mi | ""
        {'limits': {'memory': '4Gi'}} | ""                 | memory=4Gi
        """)
    void aStatefulSetOfAnEarlierOperatorGetsOnlyTheMemoryRequest(String resources, String requests, String limits)
            throws Exception {
        create();
        changeSpec("'resources': " + resources);
        scale(3);
        statefulSet().edit(set -> {
            node(set).setResources(cluster().get().getSpec().resources());
            return set;
        });
        restartsOperator = true;

        takeTurns(5);

        assertResources(requests, limits);
    }

    private void assertResources(String requests, String limits) {
        ResourceRequirements resources = node(statefulSet().get()).getResources();
        assertThat(Stream.of(resources.getRequests(), resources.getLimits())
                        .map(amounts -> amounts.entrySet().stream()
                                .map(Object::toString)
                                .sorted()
                                .collect(Collectors.joining(" "))))
                .containsExactly(requests, limits);
    }

    private Resource<StatefulSet> statefulSet() {
        return kubernetes.apps().statefulSets().inNamespace("shop").withName("demo");
    }

    private static Container node(StatefulSet set) {
        return set.getSpec().getTemplate().getSpec().getContainers().getFirst();
    }

    @Test
    void accessControlIsTurnedOnOnlyOnceAllMembersHaveAToken() throws Exception {
        create();
        changeSpec("'security': {'access': 'open'}");
        scale(3);
        members.addAll(PodList.of("""
                metadata:
                  namespace: shop
                  name: old
                  uid: 6a0f7f0e-3c1d-4f0a-8a30-0d6f8f1b2c3d
                  labels: {groupmembership.io/group: orders}
                  annotations: {groupmembership.io/cluster: demo, groupmembership.io/injected: sidecar}
                spec:
                  initContainers: [{name: groupmembership, restartPolicy: Always, env: [{name: GM_CA, value: ca.crt}]}]
                  containers: [{name: app}]
                """).pods());

        changeSpec("'security': {'access': 'kubernetes'}");
        awaitReason("MembersLackToken");
        assertThat(node(statefulSet().get()).getEnv()).contains(new EnvVar("GM_ACCESS", "open", null));

        members.clear();
        awaitReason("AllNodesReady");
        assertThat(node(statefulSet().get()).getEnv()).contains(new EnvVar("GM_ACCESS", "kubernetes", null));
    }

    @Test
    void aNodeThatIsBeingDeletedOrIsNotReadyHoldsBackARestart() throws Exception {
        form(3);
        Pod before = controller.pod(1).get();
        controller
                .pod(0)
                .edit(pod -> pod.edit()
                        .editMetadata()
                        .withFinalizers("test/slow")
                        .endMetadata()
                        .build());
        controller.pod(0).delete();

        changeSpec("'image': 'node:2'");
        awaitReason("NodesStarting");
        assertThat(controller.pod(1).get()).isEqualTo(before);

        // it follows the leader, but has not caught up
        controller
                .pod(2)
                .editStatus(pod -> pod.edit()
                        .editStatus()
                        .editFirstCondition()
                        .withStatus("False")
                        .endCondition()
                        .endStatus()
                        .build());
        reconcile();
        assertThat(cluster().get().getStatus().nodes().get(2).ready()).isFalse();
    }

    @Test
    void aDeletedStatefulSetComesBackWithAllVotersAndTheirVolumes() throws Exception {
        form(3);
        List<String> pvcs = controller.pvcUids();
        kubernetes.apps().statefulSets().inNamespace("shop").delete();

        scale(1);

        assertThat(controller.pvcUids()).isEqualTo(pvcs);
        assertThat(OwnershipGuard.isLabelled(controller.pvc(0).get())).isTrue();
    }

    @Test
    void aLostMajorityIsRecoveredOnlyOnceTheOtherVolumesCannotReturn() throws Exception {
        form(3);
        String survivor = nodes.peerIds().getFirst();
        controller.deleteVolume(1);
        controller.disconnect(2);
        patch("{'metadata': {'annotations': {'" + ApiGroup.RECOVER_FROM_ANNOTATION + "': 'demo-0'}}}");
        takeTurnsUntil(() -> ready().getMessage().startsWith("the volumes of demo-2 may still exist"));

        // either the PVC or the pod is enough to keep the volume
        controller.pod(2).delete();
        reconcile();
        assertThat(ready().getReason()).isEqualTo("RecoveryRefused");
        controller.runOneRound();
        controller.pvc(2).delete();
        reconcile();
        assertThat(ready().getReason()).isEqualTo("RecoveryRefused");

        controller.deleteVolume(2);
        controller.reconnectAll();
        awaitReason("AllNodesReady");

        assertThat(nodes.peerIds()).hasSize(3).contains(survivor);
        assertThat(cluster().get().getStatus().recoveryEpoch()).isOne();
        assertThat(cluster().get().getMetadata().getAnnotations().get(ApiGroup.RECOVER_FROM_ANNOTATION))
                .isNull();
    }

    @Test
    void aRestoredClusterWaitsForItsBackupAndIsNeverFoundedAgain() throws Exception {
        create();
        changeSpec("'replicas': 1, 'startFrom': 'Backup'");
        awaitReason("WaitingForBackup");
        controller.volume(0).epoch = 4;
        awaitReason("AllNodesReady");
        assertThat(cluster().get().getStatus().recoveryEpoch()).isEqualTo(4);

        controller.deleteVolume(0);

        awaitReason("DataLost");
    }

    @Test
    void aFormedClusterKeepsItsObjectsEvenIfItsIdentityIsMissingAndItsNodesAreSilent() throws Exception {
        form(1);
        kubernetes
                .secrets()
                .inNamespace("shop")
                .withName(NAMES.identitySecret(0))
                .delete();
        controller.disconnect(0);

        changeSpec("'storage': {'size': '2Gi'}");
        reconcile();

        assertThat(kubernetes.apps().statefulSets().inNamespace("shop").list().getItems())
                .hasSize(1);
        assertThat(kubernetes.services().inNamespace("shop").list().getItems()).hasSize(2);
        assertThat(kubernetes
                        .policy()
                        .v1()
                        .podDisruptionBudget()
                        .inNamespace("shop")
                        .list()
                        .getItems())
                .hasSize(1);
    }

    @Test
    void neitherAnotherNodeAtAPodsAddressNorAnotherOwnersPodCountsAsThatNode() throws Exception {
        form(3);
        controller
                .pod(2)
                .editStatus(pod -> pod.edit()
                        .editStatus()
                        .withPodIP(FakeNodes.address(1))
                        .endStatus()
                        .build());
        reconcile();
        assertThat(nodes.peerIds()).hasSize(3);

        controller
                .pod(2)
                .edit(pod -> pod.edit()
                        .editMetadata()
                        .editFirstOwnerReference()
                        .withName("other")
                        .endOwnerReference()
                        .endMetadata()
                        .build());
        reconcile();
        assertThat(cluster().get().getStatus().nodes()).hasSize(2);
    }

    @Test
    void aPvcThatIsBeingDeletedGetsNoNewPeer() throws Exception {
        form(3);
        scale(1);
        controller
                .pvc(1)
                .edit(pvc -> pvc.edit()
                        .editMetadata()
                        .withFinalizers("kubernetes.io/pvc-protection")
                        .endMetadata()
                        .build());
        controller.pvc(1).delete();

        changeSpec("'replicas': 3");
        awaitReason("StaleVolume");

        assertThat(ready().getMessage()).contains("data-demo-1 was deleted");
    }

    private void create() {
        kubernetes
                .resource(GroupMembershipCluster.of("shop", "demo", GroupMembershipClusterSpec.EMPTY))
                .create();
    }

    private void form(int replicas) throws InterruptedException {
        create();
        scale(replicas);
    }

    private void scale(int replicas) throws InterruptedException {
        changeSpec("'replicas': " + replicas);
        awaitReason("AllNodesReady");
        assertThat(nodes.peerIds()).hasSize(replicas);
        assertThat(controller.pods()).hasSize(replicas);
    }

    /** Makes a PVC look as if a user had created it. */
    private void disown(int ordinal) {
        PersistentVolumeClaim pvc = controller.pvc(ordinal).get();
        pvc.getMetadata().setLabels(Map.of());
        kubernetes.resource(pvc).update();
    }

    private void changeSpec(String fields) {
        patch("{'spec': {" + fields + "}}");
    }

    private void patch(String json) {
        cluster().patch(PatchContext.of(PatchType.JSON_MERGE), json.replace('\'', '"'));
    }

    private void awaitReason(String reason) throws InterruptedException {
        takeTurnsUntil(() -> ready().getReason().equals(reason));
    }

    private void takeTurnsUntil(BooleanSupplier done) throws InterruptedException {
        for (int turn = 0; turn < MAX_TURNS; turn++) {
            takeTurns(1);
            if (done.getAsBoolean()) {
                return;
            }
        }
        throw new AssertionError("the cluster stays at " + ready());
    }

    private void takeTurns(int turns) throws InterruptedException {
        for (int turn = 0; turn < turns; turn++) {
            boolean hadMajority = nodes.hasMajority();
            reconcile();
            controller.runOneRound();
            assertThat(nodes.violations()).isEmpty();
            assertThat(hadMajority && !nodes.hasMajority())
                    .as("the majority was lost")
                    .isFalse();
        }
    }

    @SuppressWarnings("NullAway") // the reconciler does not use its context
    private void reconcile() throws InterruptedException {
        if (restartsOperator) {
            reconciler = newReconciler();
        }
        reconciler
                .reconcile(cluster().get(), null)
                .getResource()
                .ifPresent(updated -> kubernetes.resource(updated).updateStatus());
    }

    private ClusterReconciler newReconciler() {
        return new ClusterReconciler(
                kubernetes,
                connections,
                new EventWriter(kubernetes, "operator", InstantSource.system()),
                new ClusterReconcilerTest.Looks(),
                new DefaultImage("node:1"),
                InstantSource.system());
    }

    /** The events of steps, in the order in which a real API server lists them. */
    private List<Event> steps() {
        return kubernetes.events().v1().events().inNamespace("shop").list().getItems().stream()
                .filter(event -> event.getAction().equals("Step"))
                .sorted(Comparator.comparing(event -> event.getMetadata().getName()))
                .toList();
    }

    private Condition ready() {
        return Conditions.find(cluster().get().getStatus().conditions(), GroupMembershipClusterStatus.READY)
                .orElseThrow();
    }

    private Resource<GroupMembershipCluster> cluster() {
        return kubernetes
                .resources(GroupMembershipCluster.class)
                .inNamespace("shop")
                .withName("demo");
    }
}
