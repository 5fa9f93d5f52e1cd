package io.groupmembership.operator.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.groupmembership.crds.ClusterRef;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.GroupSpecs;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.evidence.ReadinessReporter;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.follow.WatchServer;
import io.groupmembership.operator.group.slice.SliceCodec;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.ApiServerInMemory;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import io.groupmembership.operator.pod.PodInformer;
import io.groupmembership.protocol.api.Problem;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From a node's events to the EndpointSlices of the Services that a group names, and to the leader's label. */
final class GroupMirrorTest {
    private static final GroupSpec SPEC = GroupSpec.EMPTY.withClusterRef(new ClusterRef("gm", null));

    private final ApiServerInMemory server = new ApiServerInMemory();
    private final KubernetesClient kubernetes = server.client();
    private final HttpClient http = HttpClient.newHttpClient();
    private final PodInformer pods = new PodInformer(kubernetes, WatchedNamespaces.ALL);
    private final ObjectCache objects = new ObjectCache(kubernetes, WatchedNamespaces.ALL, pods);
    private WatchServer node;
    private GroupMirror mirror;
    private ReadinessReporter readiness;
    private long view;

    private final List<String> joiners = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        node = new WatchServer();
        node.send("id: 1\n\n");
        kubernetes
                .resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName("shop")
                        .endMetadata()
                        .build())
                .create();
        for (String service : List.of("all", "first", "other")) {
            kubernetes
                    .resource(new ServiceBuilder()
                            .withNewMetadata()
                            .withNamespace("shop")
                            .withName(service)
                            .endMetadata()
                            .withNewSpec()
                            .addNewPort()
                            .withPort(80)
                            .endPort()
                            .endSpec()
                            .build())
                    .create();
        }
        kubernetes
                .resource(Group.of("shop", "orders", GroupSpecs.withServices(SPEC, "all", "first")))
                .create();
        mirror = new GroupMirror(
                GroupMembershipCluster.of("shop", "gm", GroupMembershipClusterSpec.EMPTY),
                () -> List.of(node.url()),
                http,
                objects,
                kubernetes,
                new EventWriter(kubernetes, "test", InstantSource.system()),
                new SimpleMeterRegistry(),
                InstantSource.system());
        pods.start();
        objects.start();
        mirror.start();
        readiness = new ReadinessReporter(pods, mirror, () -> List.of(node.url()), http);
        readiness.start();
    }

    @AfterEach
    void stop() {
        readiness.close();
        mirror.close();
        objects.close();
        pods.close();
        node.close();
        http.shutdownNow();
        server.close();
    }

    @Test
    void theGroupNamesTheRefusalThatASidecarReportsForAsLongAsItLasts() throws IOException {
        AtomicReference<String> code = new AtomicReference<>("join-refused");
        HttpServer sidecar = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        sidecar.createContext("/readyz", exchange -> {
            byte[] problem = ("{\"type\":\"" + Problem.TYPE_PREFIX + code.get()
                            + "\",\"status\":503,\"detail\":\"the token\\nis invalid\"}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
            exchange.sendResponseHeaders(503, problem.length);
            exchange.getResponseBody().write(problem);
            exchange.close();
        });
        sidecar.start();
        try {
            runsWithoutJoining("a", sidecar.getAddress().getPort());

            await().untilAsserted(() -> assertThat(reasonAndMessage())
                    .isEqualTo("JoinRefused: the group has no members; 1 pod is out; pod a: the nodes refuse its join,"
                            + " and its sidecar keeps trying: the token is invalid"));

            code.set("no-member");
            await().untilAsserted(() -> assertThat(reasonAndMessage()).endsWith("1 pod is out"));
        } finally {
            sidecar.stop(0);
        }
    }

    private String reasonAndMessage() {
        GroupStatus status = kubernetes
                .resources(Group.class)
                .inNamespace("shop")
                .withName("orders")
                .get()
                .getStatus();
        return status.reason() + ": " + status.message();
    }

    private void runsWithoutJoining(String pod, int sidecarPort) {
        String yaml = """
                apiVersion: v1
                kind: Pod
                metadata:
                  namespace: shop
                  name: %s
                  labels: {groupmembership.io/group: orders}
                  annotations: {groupmembership.io/injected: sidecar, groupmembership.io/cluster: gm}
                spec:
                  nodeName: machine
                  initContainers:
                    - name: groupmembership
                      restartPolicy: Always
                      env: [{name: GM_GROUP, value: orders}]
                      ports: [{name: %s, containerPort: %d, protocol: UDP}]
                  containers: [{name: app}]
                status:
                  podIP: 127.0.0.1
                  podIPs: [{ip: 127.0.0.1}]
                  initContainerStatuses: [{name: groupmembership, started: true, state: {running: {}}}]
                  containerStatuses: [{name: app, containerID: "containerd://a", state: {running: {}}}]
                """.formatted(pod, MemberPod.HEARTBEAT_PORT_NAME, sidecarPort);
        kubernetes.resource(yaml).create();
    }

    private void joins(String pod) {
        joinsWith(pod);
    }

    /** @param variables of its sidecar */
    private void joinsWith(String pod, String... variables) {
        Pod created = kubernetes
                .resource(new PodBuilder()
                        .withNewMetadata()
                        .withNamespace("shop")
                        .withName(pod)
                        .addToLabels(MemberPod.GROUP_LABEL, "orders")
                        .addToAnnotations(MemberPod.INJECTED_ANNOTATION, "sidecar")
                        .addToAnnotations(MemberPod.CLUSTER_ANNOTATION, "gm")
                        .endMetadata()
                        .withNewSpec()
                        .addNewInitContainer()
                        .withName(MemberPod.SIDECAR_NAME)
                        .withRestartPolicy("Always")
                        .withEnv(Stream.of(variables)
                                .map(name -> new EnvVar(name, "set", null))
                                .toList())
                        .endInitContainer()
                        .endSpec()
                        .withNewStatus()
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus("True")
                        .endCondition()
                        .withPodIP("10.0.0.1")
                        .endStatus()
                        .build())
                .create();
        joins(pod, "\"kubernetes.io/pod-uid\":\"" + created.getMetadata().getUid() + "\"");
    }

    private void joins(String member, String metadata) {
        change(
                "{\"memberId\":\"" + member + "\",\"incarnation\":" + (view + 1) + ",\"metadata\":{" + metadata + "}}",
                "");
    }

    private void leaves(String member, long incarnation) {
        change("", "{\"memberId\":\"" + member + "\",\"incarnation\":" + incarnation + ",\"reason\":\"left\"}");
    }

    private void change(String joined, String left) {
        if (!joined.isEmpty()) {
            joiners.add(joined);
            node.setView("a", joiners);
        }
        view++;
        node.send("event: view\nid: " + (view + 1) + "\ndata: {\"namespace\":\"shop\",\"group\":\"orders\",\"view\":"
                + view + ",\"joined\":[" + joined + "],\"left\":[" + left + "]}\n\n");
    }

    private void change(GroupSpec spec) {
        // the mirror may write the status in between
        await().atMost(Duration.ofSeconds(20))
                .ignoreException(KubernetesClientException.class)
                .untilAsserted(() -> kubernetes
                        .resources(Group.class)
                        .inNamespace("shop")
                        .withName("orders")
                        .edit(group -> {
                            group.setSpec(spec);
                            return group;
                        }));
    }

    private void awaitEndpoints(String service, String... pods) {
        await(service)
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(endpoints(service)).containsExactlyInAnyOrder(pods));
    }

    private List<String> endpoints(String service) {
        return kubernetes
                .discovery()
                .v1()
                .endpointSlices()
                .inNamespace("shop")
                .withLabel(SliceCodec.SERVICE_LABEL, service)
                .list()
                .getItems()
                .stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoint -> endpoint.getConditions().getReady())
                .map(endpoint -> endpoint.getTargetRef().getName())
                .toList();
    }

    @Test
    void oneServiceHasTheMembersAndAnotherTheLeader() {
        joins("a");
        joins("b");
        awaitEndpoints("all", "a", "b");
        awaitEndpoints("first", "a");

        leaves("a", 1);
        awaitEndpoints("first", "b");
        awaitEndpoints("all", "b");
    }

    @Test
    void aStandbyGetsNoTraffic() {
        joinsWith("a", "GM_WHILE_LEADER");
        joinsWith("b", "GM_WHILE_LEADER");
        joins("plain");
        awaitEndpoints("all", "a", "plain");

        leaves("a", 1);

        awaitEndpoints("all", "b", "plain");
    }

    @Test
    void aLeaderWithACheckGetsTrafficOnlyWhileItPasses() {
        joinsWith("a", "GM_WHILE_LEADER", "GM_CHECK");
        awaitEndpoints("first", "a");

        amend("a", 1, "\"ready\":false,\"leadOrder\":1");

        awaitEndpoints("first");
        awaitEndpoints("all");
        awaitLabelled("a");
    }

    private PodResource pod(String name) {
        return kubernetes.pods().inNamespace("shop").withName(name);
    }

    private void awaitLabelled(String... pods) {
        awaitLabel(MemberPod.LEADER_LABEL, pods);
    }

    private void awaitLabel(String label, String... pods) {
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(kubernetes
                                .pods()
                                .inNamespace("shop")
                                .withLabel(label, "orders")
                                .list()
                                .getItems())
                        .extracting(pod -> pod.getMetadata().getName())
                        .containsExactlyInAnyOrder(pods));
    }

    /** @param fields of the member, in JSON */
    private void amend(String pod, long incarnation, String fields) {
        view++;
        node.send("event: view\nid: " + (view + 1) + "\ndata: {\"namespace\":\"shop\",\"group\":\"orders\",\"view\":"
                + view + ",\"joined\":[],\"left\":[],\"amended\":[{\"memberId\":\"" + pod + "\",\"incarnation\":"
                + incarnation + "," + fields + ",\"metadata\":{\"kubernetes.io/pod-uid\":\""
                + pod(pod).get().getMetadata().getUid() + "\"}}]}\n\n");
    }

    @Test
    void onlyFitStandbysHaveTheirLabel() {
        Stream.of("a", "b", "c").forEach(pod -> joinsWith(pod, "GM_WHILE_LEADER", "GM_STANDBY_CHECK"));
        joinsWith("unchecked", "GM_WHILE_LEADER");
        awaitLabel(MemberPod.STANDBY_LABEL, "b", "c");

        amend("c", 3, "\"leadOrder\":0,\"fit\":false");
        awaitLabel(MemberPod.STANDBY_LABEL, "b");

        leaves("a", 1);
        awaitLabelled("b");
        awaitLabel(MemberPod.STANDBY_LABEL);

        amend("c", 3, "\"leadOrder\":9");
        awaitLabel(MemberPod.STANDBY_LABEL, "c");

        edit(
                "c",
                pod -> pod.edit()
                        .editMetadata()
                        .removeFromLabels(MemberPod.GROUP_LABEL)
                        .endMetadata()
                        .build());
        awaitLabel(MemberPod.STANDBY_LABEL);
    }

    @Test
    void theLabelFollowsTheLead() {
        joins("a");
        joins("b");
        awaitLabelled("a");

        leaves("a", 1);
        awaitLabelled("b");

        leaves("b", 2);
        awaitLabelled();
    }

    @Test
    void theLabelIsRemovedFromAPodThatDoesNotLead() {
        joins("a");
        joins("b");
        awaitLabelled("a");

        pod("b").edit(pod -> pod.edit()
                .editMetadata()
                .addToLabels(MemberPod.LEADER_LABEL, "orders")
                .endMetadata()
                .build());

        awaitLabelled("a");
    }

    @Test
    void aLeaderThatLosesTheLabelOfItsGroupLosesTheOtherToo() {
        joins("a");
        awaitLabelled("a");

        pod("a").edit(pod -> pod.edit()
                .editMetadata()
                .removeFromLabels(MemberPod.GROUP_LABEL)
                .endMetadata()
                .build());

        awaitLabelled();
    }

    /** The mirror may label the pod in between. */
    private void edit(String name, UnaryOperator<Pod> change) {
        await().atMost(Duration.ofSeconds(20))
                .ignoreException(KubernetesClientException.class)
                .untilAsserted(() -> pod(name).edit(change));
    }

    private void terminates(String name) {
        edit(
                name,
                pod -> pod.edit()
                        .editMetadata()
                        .addToFinalizers("example.org/slow")
                        .endMetadata()
                        .build());
        pod(name).delete();
    }

    private void awaitAmendment(String amendment) {
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(node.amendments()).contains(amendment));
    }

    @Test
    void aTerminatingPodThatHasJustGainedTheLeadKeepsItAndAStandbyIsDrained() {
        joins("a");
        joins("b");
        awaitEndpoints("all", "a", "b");
        node.setView("b", joiners);

        terminates("b");
        await().atMost(Duration.ofSeconds(20)).until(() -> node.shardReads() > 0);
        terminates("a");

        awaitAmendment("a {\"drained\":true}");
        assertThat(node.amendments()).noneMatch(amendment -> amendment.startsWith("b "));
    }

    @Test
    void aTerminatingLeaderWithoutRoomForTheMarkIsDrainedIfItsGroupHasShards() {
        node.setShards(4);
        joins("a");
        awaitEndpoints("all", "a");

        terminates("a");

        awaitAmendment("a {\"drained\":true}");
    }

    @Test
    void aMarkThatTheFormatLevelForbidsIsNeitherRepeatedNorReplacedByADrain() {
        node.stayAtLevelOne();
        joins("a");
        joins("b");
        awaitEndpoints("all", "a", "b");
        terminates("b");
        awaitAmendment("b refused");

        joins("c");
        awaitEndpoints("all", "a", "c");

        await().during(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(node.amendments()).containsExactly("b refused"));
    }

    @Test
    void aTerminatingPodIsDrainedIfItJoinsAgain() {
        node.setShards(4);
        joins("a");
        leaves("a", 1);
        joins("b");
        awaitEndpoints("all", "b");
        terminates("a");
        terminates("b");
        awaitAmendment("b {\"drained\":true}");

        joins("a", "\"kubernetes.io/pod-uid\":\"" + pod("a").get().getMetadata().getUid() + "\"");

        awaitAmendment("a {\"drained\":true}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTerminatingLeaderWithoutShardsCostsOneRead(boolean nodeKnowsShards) {
        if (nodeKnowsShards) {
            node.setShards(0);
        }
        joins("a");
        awaitEndpoints("all", "a");
        terminates("a");
        await().atMost(Duration.ofSeconds(20)).until(() -> node.shardReads() > 0);

        joins("b");
        edit(
                "b",
                pod -> pod.edit()
                        .editMetadata()
                        .addToAnnotations(MemberPod.DRAIN_ANNOTATION, "true")
                        .endMetadata()
                        .build());

        awaitAmendment("b {\"drained\":true,\"ready\":false}");
        assertThat(node.amendments()).noneMatch(amendment -> amendment.startsWith("a "));
        assertThat(node.shardReads()).isOne();
    }

    @Test
    void aDrainByTheAnnotationIsUndoneAlsoByALaterOperatorButAnotherDrainStays() {
        readiness.close();
        joins("by-hand");
        joins("annotated");
        amended("by-hand", 1, "\"drained\":true,\"ready\":true");
        amended("annotated", 2, "\"drained\":true,\"ready\":false");
        joins("last");
        awaitEndpoints("first", "last");

        readiness = new ReadinessReporter(pods, mirror, () -> List.of(node.url()), http);
        readiness.start();

        awaitAmendment("annotated {\"drained\":false,\"ready\":true}");
        edit(
                "last",
                pod -> pod.edit()
                        .editMetadata()
                        .addToAnnotations(MemberPod.DRAIN_ANNOTATION, "true")
                        .endMetadata()
                        .build());
        awaitAmendment("last {\"drained\":true,\"ready\":false}");
        assertThat(node.amendments()).noneMatch(amendment -> amendment.startsWith("by-hand"));

        edit(
                "by-hand",
                pod -> pod.edit()
                        .editMetadata()
                        .addToAnnotations(MemberPod.DRAIN_ANNOTATION, "true")
                        .endMetadata()
                        .build());
        awaitAmendment("by-hand {\"ready\":false}");
        amended("by-hand", 1, "\"drained\":true,\"ready\":false");
        edit(
                "by-hand",
                pod -> pod.edit()
                        .editMetadata()
                        .removeFromAnnotations(MemberPod.DRAIN_ANNOTATION)
                        .endMetadata()
                        .build());
        awaitAmendment("by-hand {\"ready\":true}");
        assertThat(node.amendments()).noneMatch(amendment -> amendment.startsWith("by-hand {\"drained"));
    }

    private void amended(String member, long incarnation, String fields) {
        view++;
        node.send("id: " + (view + 1) + "\nevent: view\ndata: {\"namespace\":\"shop\",\"group\":\"orders\",\"view\":"
                + view
                + ",\"amended\":[{\"memberId\":\"" + member + "\",\"incarnation\":" + incarnation + ",\"leadOrder\":0,"
                + fields + "}]}\n\n");
    }

    @Test
    void aGroupThatWasDeletedAtTheNodesGetsItsPolicyAgainWithItsFirstMember() {
        joins("a");
        awaitEndpoints("all", "a");
        leaves("a", 1);
        awaitEndpoints("all");
        await().atMost(Duration.ofSeconds(20)).until(() -> node.policy().isPresent());
        node.forgetPolicy();

        joins("b");

        await().atMost(Duration.ofSeconds(20)).until(() -> node.policy().isPresent());
    }

    @Test
    void aLeaderThatIsNoPodIsNotReplacedByAMemberThatIsOne() {
        joins("plain", "");
        joins("a");
        awaitEndpoints("all", "a");
        assertThat(endpoints("first")).isEmpty();

        leaves("plain", 1);
        awaitEndpoints("first", "a");
    }

    @Test
    void aServiceThatIsNoLongerNamedLosesItsEndpoints() {
        joins("a");
        joins("b");
        awaitEndpoints("first", "a");

        change(GroupSpecs.withServices(SPEC, "first", "other"));
        awaitEndpoints("first", "a", "b");
        awaitEndpoints("other", "a");
        awaitEndpoints("all");

        change(SPEC);
        awaitEndpoints("first");
        awaitEndpoints("other");
    }
}
