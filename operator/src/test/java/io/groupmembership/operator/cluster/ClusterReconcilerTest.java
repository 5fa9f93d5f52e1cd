package io.groupmembership.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.operator.certificate.CertificateTimes;
import io.groupmembership.operator.cluster.plan.ClusterNames;
import io.groupmembership.operator.connection.WriteGate;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.pod.PodList;
import io.groupmembership.operator.settings.DefaultImage;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.RegisteredController;
import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.source.ResourceAction;
import io.javaoperatorsdk.operator.processing.event.source.controller.ResourceEvent;
import io.javaoperatorsdk.operator.processing.retry.RetryExecution;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The reconciler as JOSDK runs it, on an API server in memory. There are no nodes. */
class ClusterReconcilerTest {
    private final ApiServerInMemory server = new ApiServerInMemory();
    private final KubernetesClient kubernetes = server.client();
    private final Looks looks = new Looks();
    private final List<ResourceAction> received = new CopyOnWriteArrayList<>();
    private volatile Duration skipped = Duration.ZERO;
    private final Operator operator = operator();
    private final RegisteredController<GroupMembershipCluster> controller = start();

    private RegisteredController<GroupMembershipCluster> start() {
        InstantSource clock = () -> Instant.now().plus(skipped);
        ClusterReconciler clusters = new ClusterReconciler(
                kubernetes,
                new NodeConnections(
                        kubernetes,
                        WatchedNamespaces.ALL,
                        new PodList(List.of()),
                        new CertificateTimes(Duration.ofDays(90), Duration.ofMinutes(5), Duration.ofMinutes(10)),
                        clock,
                        new WriteGate()),
                new EventWriter(kubernetes, "operator", clock),
                looks,
                new DefaultImage("node:1"),
                clock);
        RegisteredController<GroupMembershipCluster> registered = operator.register(clusters);
        operator.start();
        return registered;
    }

    private Operator operator() {
        return new Operator(configuration -> configuration
                .withKubernetesClient(kubernetes)
                .withCloseClientOnStop(false)
                .withMetrics(new Metrics() {
                    @Override
                    public void eventReceived(Event event, Map<String, Object> metadata) {
                        if (event instanceof ResourceEvent change) {
                            received.add(change.getAction());
                        }
                    }
                }));
    }

    @AfterEach
    void stop() {
        looks.goOn();
        operator.stop();
        server.close();
    }

    @Test
    void aClusterThatIsDeletedAndAppliedAgainAtOnceIsLookedAt() {
        // Given a look at a cluster, which is deleted and applied again meanwhile
        looks.pause();
        String first = create();
        await(() -> looks.at(first));
        kubernetes.resource(cluster()).delete();
        String second = create();
        await(() -> received.equals(List.of(ResourceAction.ADDED, ResourceAction.DELETED, ResourceAction.ADDED)));

        looks.goOn();

        // Then it waits until what the first one owned is gone, and begins anew
        await(() -> ready().map(Condition::getReason).equals(Optional.of("FormerCluster")));
        assertThat(ready().orElseThrow().getMessage()).contains("Secret demo-ca");
        assertThat(looks.at(second)).isFalse();
        server.deleteOwnedBy(first);
        await(() -> looks.at(second));
        await(() -> owners("demo-ca").equals(List.of(second)));
        await(() -> owners("demo-heartbeat").equals(List.of(second)));
        await(() -> kubernetes.rbac().clusterRoleBindings().list().getItems().stream()
                .map(binding -> binding.getMetadata().getAnnotations())
                .toList()
                .equals(List.of(Map.of("groupmembership.io/cluster-uid", second))));
    }

    @Test
    void anApiServerRefusalIsShownInTheStatusAndRetriedForever() {
        String refusal = "services \"demo-nodes\" is forbidden: exceeded quota: all, requested: services=1";
        server.refuse("services", refusal);
        create();

        await(() -> ready().map(Condition::getMessage).equals(Optional.of(refusal)));
        await(() -> events().contains("KubernetesRefused: " + refusal));
        server.allow("services");
        await(() -> ready().map(Condition::getReason).equals(Optional.of("NodesStarting")));

        RetryExecution retry = controller.getConfiguration().getRetry().initExecution();
        assertThat(Stream.generate(retry::nextDelay).limit(100))
                .allSatisfy(delay -> assertThat(delay.orElseThrow()).isBetween(1_000L, 30_000L));
    }

    @Test
    void aRefusedObjectThatNoNodeNeedsStopsNoNode() {
        server.refuse("poddisruptionbudgets", "exceeded quota");

        create();

        await(() -> ready().map(Condition::getReason).equals(Optional.of("NodesStarting")));
        assertThat(events()).contains("KubernetesRefused: exceeded quota");
    }

    @Test
    void aCorrectedStorageClassIsThatOfTheNextVolumes() {
        create();
        storageClass("fats");
        await(() -> storageClassOfVolumes().equals(Optional.of("fats")));
        kubernetes.resource(claimWithoutVolume()).create();

        storageClass("fast");

        await(() -> storageClassOfVolumes().equals(Optional.of("fast")));
        assertThat(kubernetes.resource(claimWithoutVolume()).get()).isNull();
    }

    @Test
    void aClaimThatWaitsForASnapshotIsKept() {
        PersistentVolumeClaim restored = new PersistentVolumeClaimBuilder(claimWithoutVolume())
                .editSpec()
                .withNewDataSource("snapshot.storage.k8s.io", "VolumeSnapshot", "demo-0")
                .endSpec()
                .build();
        String uid = kubernetes.resource(restored).create().getMetadata().getUid();

        create();

        await(() -> storageClassOfVolumes().isPresent());
        assertThat(kubernetes.resource(restored).get().getMetadata().getUid()).isEqualTo(uid);
    }

    @Test
    void aHandMadeClaimIsKept() {
        PersistentVolumeClaim claim = claimWithoutVolume();
        claim.getMetadata().setLabels(new ClusterNames("shop", "demo").selector());
        kubernetes.resource(claim).create();

        create();

        await(() -> storageClassOfVolumes().isPresent());
        assertThat(kubernetes.resource(claim).get()).isNotNull();
    }

    @Test
    void aUsersSecretIsRefusedOnlyIfTheOperatorWouldHaveToWriteIt() {
        Secret authority =
                kubernetes.resource(usersSecret("demo-ca", "tls.key")).create();
        Secret heartbeat =
                kubernetes.resource(usersSecret("demo-heartbeat", "heartbeat")).create();

        create();

        await(() -> ready().map(Condition::getReason).isPresent());
        assertThat(ready().orElseThrow().getMessage()).startsWith("the operator has not created Secret demo-ca, and");
        assertThat(kubernetes.secrets().inNamespace("shop").list().getItems())
                .containsExactlyInAnyOrder(authority, heartbeat);
    }

    @Test
    void aReconcileThatWritesNothingDoesNotCheckTheNames() {
        createAndAwaitRest();

        assertThat(readsOfOneReconcile())
                .noneMatch(path -> path.contains("/poddisruptionbudgets/"))
                .noneMatch(path -> path.contains("/pods?"))
                .hasSizeLessThanOrEqualTo(23);
    }

    @Test
    void anObjectThatIsTakenBackIsNoticedBeforeTheNextWrite() {
        createAndAwaitRest();
        takeBackTheBudget();

        storageClass("fast");

        await(this::isNameTaken);
        assertThat(storageClassOfVolumes()).hasValue("null");
    }

    @Test
    void withoutWritesATakenNameIsNoticedAfterAMinuteAndThenCheckedAtEachReconcile() {
        createAndAwaitRest();
        annotate("\"true\"");
        await(() -> paused().equals(Optional.of("True")));
        takeBackTheBudget();

        skipped = Duration.ofMinutes(1);

        await(this::isNameTaken);
        int before = server.reads().size();
        storageClass("fast");
        await(() -> server.reads().stream().skip(before).anyMatch(path -> path.contains("/poddisruptionbudgets/")));
    }

    /** The cluster then waits for its nodes, and is reconciled every second. */
    private void createAndAwaitRest() {
        create();
        await(() -> ready().map(Condition::getReason).equals(Optional.of("NodesStarting")));
    }

    private List<String> readsOfOneReconcile() {
        int before = server.reads().size();
        Supplier<List<Integer>> starts = () -> {
            List<String> reads = server.reads();
            return IntStream.range(before, reads.size())
                    .filter(i -> reads.get(i).contains("/persistentvolumeclaims?"))
                    .boxed()
                    .toList();
        };
        await(() -> starts.get().size() > 1);
        return server.reads().subList(starts.get().get(0), starts.get().get(1));
    }

    private void takeBackTheBudget() {
        kubernetes
                .policy()
                .v1()
                .podDisruptionBudget()
                .inNamespace("shop")
                .withName("demo")
                .edit(budget -> budget.edit()
                        .editMetadata()
                        .withLabels(Map.of())
                        .withOwnerReferences(List.of())
                        .endMetadata()
                        .build());
    }

    private boolean isNameTaken() {
        return events().stream()
                .anyMatch(
                        event -> event.startsWith("NameTaken: the operator has not created PodDisruptionBudget demo"));
    }

    private static Secret usersSecret(String name, String key) {
        return new SecretBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName(name)
                .endMetadata()
                .addToData(key, "aWQ=")
                .build();
    }

    @Test
    void theIdentityLosesTheLabelByWhichArgoCdDeletesIt() {
        kubernetes.resource(identityOfAnOlderOperator()).create();

        create();

        await(() -> kubernetes
                .resource(identityOfAnOlderOperator())
                .get()
                .getMetadata()
                .getLabels()
                .equals(new ClusterNames("shop", "demo").labelsWithoutOwner()));
    }

    @Test
    void whileItIsPausedNothingOfAClusterIsChanged() {
        create();
        await(() -> storageClassOfVolumes().equals(Optional.of("null")));
        annotate("\"true\"");
        await(() -> paused().equals(Optional.of("True")));

        storageClass("fast");

        await(() -> ready().map(Condition::getMessage).orElse("").startsWith("paused before: delete the StatefulSet"));
        assertThat(storageClassOfVolumes()).hasValue("null");
        annotate("null");
        await(() -> storageClassOfVolumes().equals(Optional.of("fast")));
        await(() -> paused().equals(Optional.of("False")));
    }

    private void annotate(String paused) {
        kubernetes
                .resource(cluster())
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\": {\"annotations\": {\"groupmembership.io/paused\": " + paused + "}}}");
    }

    private Optional<String> paused() {
        return Conditions.find(
                        kubernetes.resource(cluster()).get().getStatus().conditions(),
                        GroupMembershipClusterStatus.PAUSED)
                .map(Condition::getStatus);
    }

    private void storageClass(String name) {
        kubernetes
                .resource(cluster())
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"spec\": {\"storage\": {\"storageClassName\": \"" + name + "\"}}}");
    }

    /** That of the volumes that the StatefulSet makes. */
    private Optional<String> storageClassOfVolumes() {
        return Stream.ofNullable(kubernetes
                        .apps()
                        .statefulSets()
                        .inNamespace("shop")
                        .withName("demo")
                        .get())
                .flatMap(set -> set.getSpec().getVolumeClaimTemplates().stream())
                .map(claim -> String.valueOf(claim.getSpec().getStorageClassName()))
                .findFirst();
    }

    private static PersistentVolumeClaim claimWithoutVolume() {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("data-demo-0")
                .withLabels(new ClusterNames("shop", "demo").labels())
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();
    }

    private static Secret identityOfAnOlderOperator() {
        return new SecretBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("demo-identity")
                .withLabels(new ClusterNames("shop", "demo").labels())
                .endMetadata()
                .addToData("clusterId", "aWQ=")
                .addToData("founder", "ZGVtby0wLjBh")
                .build();
    }

    private List<String> events() {
        return kubernetes.events().v1().events().inNamespace("shop").list().getItems().stream()
                .map(event -> event.getReason() + ": " + event.getNote())
                .toList();
    }

    private List<String> owners(String secret) {
        return Stream.ofNullable(kubernetes
                        .secrets()
                        .inNamespace("shop")
                        .withName(secret)
                        .get())
                .flatMap(found -> found.getMetadata().getOwnerReferences().stream())
                .map(OwnerReference::getUid)
                .toList();
    }

    private String create() {
        return kubernetes.resource(cluster()).create().getMetadata().getUid();
    }

    private Optional<Condition> ready() {
        return Conditions.find(
                kubernetes.resource(cluster()).get().getStatus().conditions(), GroupMembershipClusterStatus.READY);
    }

    private static GroupMembershipCluster cluster() {
        return GroupMembershipCluster.of("shop", "demo", GroupMembershipClusterSpec.EMPTY);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    /** Which clusters were looked at, by UID. */
    static final class Looks implements ClusterReconciler.ClusterGroups {
        private final List<String> uids = new CopyOnWriteArrayList<>();
        private volatile CountDownLatch going = new CountDownLatch(0);

        void pause() {
            going = new CountDownLatch(1);
        }

        void goOn() {
            going.countDown();
        }

        boolean at(String uid) {
            return uids.contains(uid);
        }

        @Override
        public void onReconcile(GroupMembershipCluster cluster) {
            uids.add(cluster.getMetadata().getUid());
            try {
                going.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void follow(GroupMembershipCluster cluster, List<URI> nodes, HttpClient http) {}

        @Override
        public List<Conditions.Finding> findings(GroupMembershipCluster cluster) {
            return List.of();
        }

        @Override
        public Optional<ClusterWarning> warning(GroupMembershipCluster cluster) {
            return Optional.empty();
        }

        @Override
        public Optional<ClusterStatusFactory.Counts> counts(GroupMembershipCluster cluster) {
            return Optional.empty();
        }
    }
}
