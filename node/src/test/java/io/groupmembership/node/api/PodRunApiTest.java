package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.node.access.kubernetes.FakeApiServer;
import io.groupmembership.node.raft.replica.Replica;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pod is a member while its application runs; an API server says so, over HTTPS. */
@QuarkusTest
@TestProfile(KubernetesNode.class)
@Tag("slow")
class PodRunApiTest {
    private static final String GROUP = "/v1/namespaces/shop/groups/payments";
    private static final String STARTS = "{waiting: {reason: ContainerCreating}}";
    private static final String FIRST = "{running: {}}, containerID: 'containerd://first'";
    private static final String CRASHED =
            "{terminated: {containerID: 'containerd://first', reason: Error, exitCode: 1, finishedAt: '2026-01-01T00:00:09Z'}}, containerID: 'containerd://first'";
    private static final String SECOND = "{running: {}}, containerID: 'containerd://second', lastState:"
            + " {terminated: {containerID: 'containerd://first', reason: Error, exitCode: 1, finishedAt: '2026-01-01T00:00:09Z'}}";

    @ConfigProperty(name = "gm.kubernetes-url")
    String kubernetes = "";

    @Inject
    Replica replica;

    @Inject
    MeterRegistry meters;

    private final String pod = "run-" + UUID.randomUUID();
    private final String agent = UUID.randomUUID().toString();

    @Test
    void anApplicationThatDoesNotRunIsNotAMemberAndThePodIsToldWhy() {
        kubernetesHas(STARTS.replace("ContainerCreating", "ErrImagePull"));
        join(agent)
                .statusCode(425)
                .header("Retry-After", notNullValue())
                .body("detail", equalTo("container app does not run: ErrImagePull"));

        kubernetesHas(FIRST);
        long incarnation = join(agent).statusCode(201).extract().jsonPath().getLong("incarnation");

        assertThat(member().spec().metadata()).containsEntry("groupmembership.io/run", "app=first");
        assertThat(join(agent).statusCode(200).extract().jsonPath().getLong("incarnation"))
                .isEqualTo(incarnation);
    }

    @ParameterizedTest
    @CsvSource({"[], 0", "[{ip: 10.9.9.9}], 1"})
    void aSidecarWhoseAddressIsNotReportedYetMustRetry(String reported, int denials) {
        double deniedBefore = denied();
        put(podWithAddresses(reported));
        join(agent)
                .statusCode(425)
                .header("Retry-After", "1")
                .body("detail", equalTo("Kubernetes does not list 10.1.2.3 as an address of the pod yet"));
        Optional<Member> found = replica.read(state -> state.member(new GroupKey("shop", "payments"), pod));
        assertThat(found).isEmpty();
        assertThat(denied() - deniedBefore).isEqualTo(denials);

        kubernetesHas(FIRST);
        join(agent).statusCode(201);
    }

    @Test
    void aPodsOwnAgentRetriesOnlyIfItsAddressMayStillBeReported() {
        String injected = "groupmembership.io/injected: 'sidecar:1'";
        put(podWithAddresses("[]").replace(injected, ""));
        join(agent).statusCode(425);

        put(podWithAddresses("[{ip: 10.9.9.9}]").replace(injected, ""));
        join(agent).statusCode(403).body("detail", containsString("must be an IP address of the pod itself"));
        // the request comes from this address
        join(agent, "127.0.0.1").statusCode(425);
    }

    @Test
    void waitingDoesNotHelpAHostNameOrAPodThatHasEndedOrVanished() {
        put(podWithAddresses("[]"));
        join(agent, "shop.example").statusCode(403);

        put(podWithAddresses("[]\n  phase: Failed"));
        join(agent).statusCode(403);

        put(podWithAddresses("[]").replace("uid: uid-", "uid: later-"));
        join(agent).statusCode(403);
    }

    @Test
    void aLabelledPodReadsTheGroupThatItIsAboutToJoinAndNoOther() {
        kubernetesHas(STARTS, "labels: {groupmembership.io/group: " + pod + "}");
        String own = "/v1/namespaces/shop/groups/" + pod;
        RequestSpecification root = given().header("Authorization", "Bearer x.root.x");
        root.contentType("application/json")
                .body("{}")
                .put(own + "/policy")
                .then()
                .statusCode(200);

        Map<String, Integer> statuses = Map.of(
                own,
                200,
                own + "/policy",
                200,
                own + "/shards",
                200,
                own + "/removals",
                403,
                own.replace("/shop/", "/bank/"),
                403,
                GROUP,
                403);
        statuses.forEach((path, status) -> given().header("Authorization", "Bearer x." + pod + ".x")
                .get(path)
                .then()
                .statusCode(status));
    }

    @Test
    void theLabelOfALaterPodOfTheSameNameGivesNoRight() {
        put(podJson(STARTS, "labels: {groupmembership.io/group: payments}").replace("uid: uid-", "uid: later-"));

        given().header("Authorization", "Bearer x." + pod + ".x")
                .get(GROUP)
                .then()
                .statusCode(403);
    }

    @Test
    void aCopyWithoutTheLabelIsNotAMember() {
        kubernetesHas(FIRST, "labels: {app: shop}");

        join(agent).statusCode(425).body("detail", containsString("label"));
    }

    @Test
    void aRunThatHasEndedIsOutAtOnceWithItsReason() {
        kubernetesHas(FIRST);
        join(agent).statusCode(201);

        kubernetesHas(CRASHED);
        join(agent).statusCode(425);

        removal()
                .body("reason", equalTo("crashed"))
                .body("probes[0].path", equalTo("kubelet"))
                .body("probes[0].result", equalTo("app ended: Error, exit code 1"));
        kubernetesHas(SECOND);
        join(agent).statusCode(409).body("incarnation", nullValue());
        join(UUID.randomUUID().toString()).statusCode(201);
    }

    @Test
    void theNextRunWaitsForTheLeaseOfTheOneBefore() {
        kubernetesHas(FIRST);
        long incarnation = join(agent).statusCode(201).extract().jsonPath().getLong("incarnation");

        kubernetesHas(SECOND);
        join(agent).statusCode(425).body("detail", containsString("has ended"));

        assertThat(member().incarnation()).isEqualTo(incarnation);
        assertThat(member().revocation()).isNotNull();
        join(UUID.randomUUID().toString()).statusCode(409).body("incarnation", equalTo((int) incarnation));
    }

    @Test
    void anAgentThatEndsAloneSaysNoGoodbyeForItsApplication() {
        kubernetesHas(FIRST);
        long incarnation = join(agent).statusCode(201).extract().jsonPath().getLong("incarnation");

        leave(incarnation).statusCode(425).body("detail", containsString("is still running"));
        assertThat(member().revocation()).isNull();

        kubernetesDeletesIn(300);
        leave(incarnation).statusCode(200);
    }

    @Test
    void aGoodbyeAtTheEndOfTheGracePeriodOnlyRevokes() {
        long incarnation = runAndJoin();

        kubernetesDeletesIn(1);

        leave(incarnation).statusCode(202);
        assertThat(member().revocation()).isNotNull();
    }

    @Test
    void theGoodbyeOfAPodThatIsGoneOnlyRevokes() {
        long incarnation = runAndJoin();

        apiServer().delete(podUrl()).then().statusCode(200);

        leave(incarnation).statusCode(202);
        assertThat(member().revocation()).isNotNull();
    }

    @Test
    void anAgentThatAsksToBeRevokedLeavesAtOnceOnlyIfItsApplicationHasEnded() {
        long incarnation = runAndJoin();

        revoke(incarnation).statusCode(202);
        assertThat(member().revocation()).isNotNull();

        kubernetesDeletesIn(300);
        String running = GROUP + "/members/" + pod + "?revoke=" + incarnation + "&running=";
        as("x." + pod + ".x").delete(running + "maybe").then().statusCode(400);
        as("x." + pod + ".x").delete(running + "true").then().statusCode(202);
        revoke(incarnation).statusCode(200);
        removal().body("reason", equalTo("left"));
    }

    @Test
    void anAgentIsRevokedEvenIfTheApiServerDoesNotAnswer() {
        long incarnation = runAndJoin();

        put(FakeApiServer.UNANSWERED);

        leave(incarnation).statusCode(503);
        revoke(incarnation).statusCode(202);
    }

    private long runAndJoin() {
        kubernetesHas(FIRST);
        return join(agent).statusCode(201).extract().jsonPath().getLong("incarnation");
    }

    @Test
    void anAgentSaysGoodbyeForAnApplicationThatHasEnded() {
        kubernetesHas(FIRST);
        long incarnation = join(agent).statusCode(201).extract().jsonPath().getLong("incarnation");

        kubernetesHas(CRASHED);
        leave(incarnation).statusCode(200);
    }

    @Test
    void aReportOfEndedContainersMakesTheNodeCheckThePod() {
        kubernetesHas(FIRST);
        long incarnation = join(agent).statusCode(201).extract().jsonPath().getLong("incarnation");

        look(incarnation).statusCode(200).body("removed", equalTo(0));
        assertThat(member().revocation()).isNull();

        kubernetesHas(SECOND);
        look(incarnation).statusCode(200).body("removed", equalTo(1));
        assertThat(member().revocation()).isNotNull();

        kubernetesHas(CRASHED);
        look(incarnation).statusCode(200).body("removed", equalTo(1));
        removal().body("incarnation", equalTo((int) incarnation));
        look(incarnation).statusCode(200).body("removed", equalTo(0));
    }

    @Test
    void aPodThatLosesItsLabelIsRevokedButNotRemoved() {
        long incarnation = runAndJoin();

        kubernetesHas(FIRST, "labels: {groupmembership.io/group: other}");
        look(incarnation).statusCode(200).body("removed", equalTo(1));

        assertThat(member().revocation()).isNotNull();
        join(agent).statusCode(425).body("detail", equalTo("the pod has lost its label"));
    }

    @Test
    void aPodWithASidecarThatIsGoneKeepsItsLease() {
        long incarnation = runAndJoin();

        apiServer().delete(podUrl()).then().statusCode(200);

        look(incarnation).statusCode(200).body("removed", equalTo(0));
    }

    // ---- pods without a sidecar; this node may otherwise connect only to 10.0.0.0/8

    private String latePod(String app) {
        return podJson(app, "labels: {groupmembership.io/group: payments}")
                .replace("groupmembership.io/injected", "other")
                .replace("10.1.2.3", "127.0.0.1");
    }

    private ValidatableResponse add(String caller, String address, String more) {
        return as(caller)
                .body("{" + more + "\"memberId\":\"" + pod + "\",\"address\":\"" + address
                        + "\",\"metadata\":{\"kubernetes.io/pod-uid\":\"uid-" + pod + "\"}}")
                .post(GROUP + "/pods")
                .then();
    }

    private ValidatableResponse add(ServerSocket port) {
        return add("x.ci.x", "127.0.0.1:" + port.getLocalPort(), "");
    }

    private long addRunning(ServerSocket port) {
        put(latePod(FIRST));
        return add(port).statusCode(201).extract().jsonPath().getLong("incarnation");
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    }

    @Test
    void aPodWithoutASidecarIsAMemberForOneRunAndCannotLead() throws IOException {
        try (ServerSocket port = listen()) {
            long incarnation = addRunning(port);
            add(port).statusCode(200);
            assertThat(member().leadOrder()).isZero();
            assertThat(member().spec().isPodWithoutAgent()).isTrue();

            put(latePod(SECOND));
            look(incarnation).statusCode(200);
            removal().body("reason", equalTo("crashed")).body("probes[0].path", equalTo("kubelet"));
        }
    }

    @Test
    void aPodWithoutASidecarLeavesWithItsLabelAndWhenItIsGone() throws IOException {
        try (ServerSocket port = listen()) {
            long first = addRunning(port);
            put(latePod(FIRST).replace("groupmembership.io/group", "app"));
            look(first).statusCode(200);
            removal().body("reason", equalTo("evicted")).body("probes[0].result", containsString("lost the label"));

            long second = addRunning(port);
            apiServer().delete(podUrl()).then().statusCode(200);
            look(second).statusCode(200);
            removal().body("reason", equalTo("left"));
        }
    }

    @Test
    void aNodeConnectsToNothingThatTheApiServerHasNotConfirmed() throws IOException {
        try (ServerSocket port = listen()) {
            add(port).statusCode(404);
            Map.of(
                            latePod(FIRST).replace("uid-", "other-"), 404,
                            latePod(FIRST).replace("127.0.0.1", "127.0.0.2"), 400,
                            latePod(FIRST).replace("spec:", "spec:\n  hostNetwork: true"), 400,
                            latePod(FIRST).replace("group: payments", "group: other"), 425,
                            latePod(FIRST).replace("{other:", "{groupmembership.io/injected:"), 425,
                            latePod(CRASHED), 425)
                    .forEach((yaml, status) -> {
                        put(yaml);
                        add(port).statusCode(status);
                    });
            put(latePod(FIRST));
            String address = "127.0.0.1:" + port.getLocalPort();
            add("x." + pod + ".x", address, "").statusCode(403);
            add("x.ci.x", address, "\"heartbeatAddress\":\"127.0.0.2:1\",")
                    .statusCode(400)
                    .body("field", equalTo("heartbeatAddress"));

            port.setSoTimeout(1);
            assertThatThrownBy(port::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void aPodWhosePortIsClosedStaysOut() throws IOException {
        put(latePod(FIRST));
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));

            add("x.ci.x", "127.0.0.1:" + notListening.getLocalPort(), "")
                    .statusCode(425)
                    .body("detail", containsString("can't connect to its port"));
        }
    }

    private double denied() {
        return meters.find("gm.access.denied").counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }

    private Member member() {
        return replica.read(state -> state.member(new GroupKey("shop", "payments"), pod))
                .orElseThrow();
    }

    // ---- requests

    private ValidatableResponse join(String instance) {
        return join(instance, "10.1.2.3");
    }

    private ValidatableResponse join(String instance, String host) {
        return as("x." + pod + ".x")
                .body("{\"memberId\":\"" + pod
                        + "\",\"address\":\"" + host + ":7118\",\"heartbeat\":\"udp\",\"instance\":\"" + instance
                        + "\",\"metadata\":{\"kubernetes.io/pod-uid\":\"uid-" + pod + "\"}}")
                .post(GROUP + "/members")
                .then();
    }

    private ValidatableResponse leave(long incarnation) {
        return as("x." + pod + ".x")
                .delete(GROUP + "/members/" + pod + "?incarnation=" + incarnation)
                .then();
    }

    private ValidatableResponse revoke(long incarnation) {
        return as("x." + pod + ".x")
                .delete(GROUP + "/members/" + pod + "?revoke=" + incarnation)
                .then();
    }

    private ValidatableResponse look(long incarnation) {
        return as("x.ci.x")
                .urlEncodingEnabled(false)
                .body("{\"by\":\"operator\",\"members\":[{\"memberId\":\"" + pod + "\",\"incarnation\":" + incarnation
                        + ",\"failed\":true,\"detail\":\"seen\"}]}")
                .post(GROUP + "/evidence:look")
                .then();
    }

    private ValidatableResponse removal() {
        return as("x.ci.x").get(GROUP + "/removals/" + pod).then().statusCode(200);
    }

    private static RequestSpecification as(String token) {
        return given().header("Authorization", "Bearer " + token).contentType("application/json");
    }

    // ---- what Kubernetes knows

    private void kubernetesHas(String app) {
        kubernetesHas(app, "labels: {groupmembership.io/group: payments}");
    }

    private void kubernetesHas(String app, String metadata) {
        put(podJson(app, metadata));
    }

    private void kubernetesDeletesIn(int seconds) {
        kubernetesHas(
                FIRST,
                "labels: {groupmembership.io/group: payments}, deletionTimestamp: '"
                        + Instant.now().plusSeconds(seconds) + "'");
    }

    private String podWithAddresses(String reported) {
        return podJson(FIRST, "labels: {groupmembership.io/group: payments}").replace("[{ip: 10.1.2.3}]", reported);
    }

    /** As YAML has it, with single quotes. */
    private String podJson(String app, String metadata) {
        return """
                metadata: {uid: uid-%s, annotations: {groupmembership.io/injected: 'sidecar:1'}, %s}
                spec:
                  initContainers:
                    - {name: groupmembership, restartPolicy: Always, startupProbe: {httpGet: {path: /healthz}}}
                  containers: [{name: app}]
                status:
                  podIPs: [{ip: 10.1.2.3}]
                  containerStatuses: [{name: app, state: %s}]
                """.formatted(pod, metadata, app);
    }

    private static String json(String yaml) {
        try {
            return new YAMLMapper().readTree(yaml).toString();
        } catch (JsonProcessingException e) {
            throw new AssertionError(yaml, e);
        }
    }

    private void put(String yaml) {
        apiServer().body(json(yaml)).put(podUrl()).then().statusCode(200);
    }

    private static RequestSpecification apiServer() {
        return given().relaxedHTTPSValidation().header("Authorization", "Bearer node-token");
    }

    private String podUrl() {
        return kubernetes + "/api/v1/namespaces/shop/pods/" + pod;
    }
}
