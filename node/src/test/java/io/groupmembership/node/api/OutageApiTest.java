package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a member's heartbeat key can do while the API server is away or refuses its pod's token, and that it does nothing otherwise. */
@QuarkusTest
@TestProfile(KubernetesNode.class)
@Tag("essential")
class OutageApiTest {
    private static final int HANGS = 0;
    private static final int WORKS = 200;

    @ConfigProperty(name = "gm.kubernetes-url")
    String kubernetes = "";

    @Inject
    InMemoryReplica replica;

    private final String name = "g-" + UUID.randomUUID();
    private final String group = "/v1/namespaces/shop/groups/" + name;
    private Agent a;
    private Agent b;

    private record Agent(String id, long incarnation, HeartbeatKey key) {
        String proof(String method, String target, String body) {
            return RequestProof.of(key, id, incarnation, method, target, body.getBytes(StandardCharsets.UTF_8))
                    .text();
        }

        String giveUp() {
            return "{\"lead\":false,\"token\":" + incarnation + "}";
        }
    }

    @BeforeEach
    void twoMembers() {
        a = join("a");
        b = join("b");
    }

    @AfterEach
    void theApiServerIsBack() {
        apiServer(WORKS);
        await().untilAsserted(() -> as("expired").get(group).then().statusCode(401));
    }

    @ParameterizedTest
    @ValueSource(ints = {HANGS, 401, 500, 503})
    void theLeaderHandsOverAndItsSuccessorSeesThat(int fault) throws IOException {
        apiServer(fault);

        List<JsonNode> lines = AccessLimitsApiTest.audited(
                () -> send(a, "POST", path(a, ""), a.giveUp()).statusCode(200));

        send(b, "GET", group, "").statusCode(200).body("leader", equalTo("b"));
        send(b, "GET", group + "/policy", "").statusCode(200);
        send(b, "GET", group + "/shards", "").statusCode(200);
        assertThat(lines).singleElement().satisfies(line -> {
            assertThat(line.path("caller").asText()).isEqualTo("member:shop/" + name + "/a#" + a.incarnation);
            assertThat(line.path("decision").asText()).isEqualTo("allow");
            assertThat(line.path("reason").asText()).contains("heartbeat key");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"drained\":true}", "{\"ready\":false}"})
    void aMemberMayTakeItselfOutOfWork(String change) {
        apiServer(500);

        send(b, "POST", path(b, ""), change).statusCode(200).body("leadOrder", equalTo(0));
    }

    @Test
    void aMemberGivesUpShardsButAsksForNoMore() {
        as("ci").body("{\"capacity\":4}").post(path(a, "/shards")).then().statusCode(204);
        apiServer(500);

        refused(send(a, "POST", path(a, "/shards"), "{\"capacity\":5}"));
        send(a, "POST", path(a, "/shards"), "{\"capacity\":5,\"released\":[{\"shard\":0,\"token\":1}]}")
                .statusCode(204);
        assertThat(capacity(a)).isEqualTo(4);

        send(a, "POST", path(a, "/shards"), "{\"capacity\":0}").statusCode(204);
        assertThat(capacity(a)).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        POST   | GROUP/members/a?incarnation=OWN        | {"lead":true}
        POST   | GROUP/members/a?incarnation=OWN        | {"lead":false}
        POST   | GROUP/members/a?incarnation=OWN        | {"drained":false}
        POST   | GROUP/members/a?incarnation=OWN        | {"ready":true}
        POST   | GROUP/members/a?incarnation=OWN        | {"drained":true,"metadata":{}}
        POST   | GROUP/members/a                        | {"drained":true}
        POST   | GROUP/members/a?incarnation=1OWN       | {"drained":true}
        POST   | GROUP/members/b?incarnation=OWN        | {"drained":true}
        POST   | GROUP/members/b/shards?incarnation=OWN | {"capacity":0}
        DELETE | GROUP/members/a?incarnation=OWN        | ''
        POST   | GROUP/members                          | {"memberId":"a","address":"10.1.2.3:80"}
        PUT    | GROUP/policy                           | {}
        PUT    | GROUP/shards                           | {"count":1}
        PUT    | GROUP/if-leader/OWN/kv/k               | v
        DELETE | GROUP                                  | ''
        GET    | GROUP/removals                         | ''
        GET    | GROUP-other                            | ''
        GET    | /v1/groups                             | ''
        GET    | /v1/namespaces/shop/kv/k               | ''
        """)
    void theKeyAllowsNothingElse(String method, String target, String body) {
        apiServer(500);

        refused(send(a, method, target.replace("GROUP", group).replace("OWN", "" + a.incarnation), body));
    }

    @Test
    void aProofCountsOnlyForItsOwnRequestAndMember() {
        String target = path(a, "");
        apiServer(500);

        for (String proof : List.of(
                "",
                "a 1 1 nonsense",
                a.proof("GET", target, a.giveUp()),
                a.proof("POST", path(a, "/shards"), a.giveUp()),
                a.proof("POST", target, "{\"drained\":true}"),
                b.proof("POST", target, a.giveUp()),
                new Agent("a", a.incarnation, b.key).proof("POST", target, a.giveUp()),
                new Agent("a", a.incarnation, HeartbeatKey.of(999, a.key.base64()))
                        .proof("POST", target, a.giveUp()))) {
            refused(send(proof, "POST", target, a.giveUp()));
        }
        send(b, "GET", group, "").body("leader", equalTo("a"));
    }

    @Test
    void theKeyOfAnEarlierIncarnationIsWorthless() {
        as("ci").delete(path(a, "")).then().statusCode(200);
        Agent next = join("a");
        apiServer(500);

        refused(send(a, "GET", group, ""));
        refused(send(new Agent("a", next.incarnation, a.key), "GET", group, ""));
        send(next, "GET", group, "").statusCode(200);
    }

    @ParameterizedTest
    @CsvSource({"200, 401", "403, 503", "429, 503"})
    void theKeyDoesNotHelpAMemberWithoutAPodWhileTheApiServerAnswers(int answer, int status) {
        apiServer(500);
        send(a, "GET", group, "").statusCode(200);
        apiServer(answer);

        await().untilAsserted(() -> send(a, "GET", group, "").statusCode(status));
        send(a, "POST", path(a, ""), a.giveUp()).statusCode(status);
    }

    @Test
    void aPodWhoseTokenIsRefusedHandsOverButDoesNothingElse() throws IOException {
        as("ci").delete(path(a, "")).then().statusCode(200);
        as("ci").delete(path(b, "")).then().statusCode(200);
        Agent leader = joinAsPod("uid-1");
        Agent standby = joinAsPod("uid-1");

        List<JsonNode> lines = AccessLimitsApiTest.audited(
                () -> send(leader, "POST", path(leader, ""), leader.giveUp()).statusCode(200));

        assertThat(lines)
                .extracting(line -> line.path("caller").asText())
                .containsExactly("member:shop/" + name + "/" + leader.id + "#" + leader.incarnation);
        send(standby, "GET", group, "").statusCode(200).body("leader", equalTo(standby.id));
        refused(send(leader, "POST", path(leader, ""), "{\"lead\":true}"));
        send(leader, "DELETE", path(leader, ""), "").statusCode(503).body("detail", containsString("invalid"));
        send(leader, "POST", path(standby, ""), "{\"drained\":true}").statusCode(503);
        send(leader, "PUT", group + "/policy", "{}").statusCode(401);
        send(leader, "GET", group + "-other", "").statusCode(401);
        send(new Agent(leader.id, leader.incarnation, standby.key), "GET", group, "")
                .statusCode(401);
    }

    @Test
    void aPodWhoseTokenIsRefusedReportsItsChecksOnceEachButUndoesNoDrain() {
        replica.beginAnew();
        join("leader");
        Agent pod = joinAsPod("uid-1");
        String report = path(pod, "") + "&report=";
        replica.submit(new CommandRequest(Optional.empty(), FormatLevel.LEVEL_9.raisingCommand()))
                .join();
        assertThat(replica.<FormatLevel>read(MembershipState::level)).isEqualTo(FormatLevel.LEVEL_9);
        refused(send(pod, "POST", report + 1, "{\"ready\":true}"));
        replica.submit(new CommandRequest(Optional.empty(), FormatLevel.LEVEL_10.raisingCommand()))
                .join();

        as("ci").body("{\"ready\":false}").post(report + 3).then().statusCode(200);
        send(pod, "POST", report + 2, "{\"ready\":true}").statusCode(200).body("ready", equalTo(false));
        send(pod, "POST", report + 4, "{\"ready\":true}").statusCode(200).body("ready", equalTo(true));
        send(pod, "POST", report + 5, "{\"lead\":true}").statusCode(200).body("leadOrder", not(0));

        as("ci").body("{\"drained\":true}").post(path(pod, "")).then().statusCode(200);
        send(pod, "POST", report + 6, "{\"lead\":true}").statusCode(200).body("leadOrder", equalTo(0));
        refused(send(pod, "POST", report + 7, "{\"drained\":false,\"ready\":true}"));
        refused(send(pod, "POST", path(pod, ""), "{\"ready\":true}"));

        // nobody can tell whether the pod still exists
        Agent unchecked = joinAsPod("uid-1");
        apiServer(500);
        refused(send(unchecked, "POST", path(unchecked, "") + "&report=1", "{\"ready\":true}"));
    }

    @Test
    void theKeyOfAPodThatIsGoneIsWorthless() {
        Agent replaced = joinAsPod("uid-2");
        Agent deleted = joinAsPod("uid-1");
        asNode().delete(podUrl(deleted.id)).then().statusCode(200);

        send(replaced, "GET", group, "").statusCode(401);
        send(deleted, "GET", group, "").statusCode(401);
        send(deleted, "POST", path(deleted, "") + "&report=1", "{\"ready\":true}")
                .statusCode(401);
    }

    @Test
    void aDenialOfAValidTokenDecides() {
        Agent pod = joinAsPod("uid-1");

        as("stranger")
                .header(RequestProof.HEADER, pod.proof("GET", group, ""))
                .get(group)
                .then()
                .statusCode(403);
    }

    /** Adds a member with the pod uid uid-1. The API server then has a pod of its name with the given uid. */
    private Agent joinAsPod(String uid) {
        Agent agent = join("pod-" + UUID.randomUUID());
        as("ci").body(Map.of("metadata", Map.of(PodRun.POD_UID, "uid-1")))
                .post(path(agent, ""))
                .then()
                .statusCode(200);
        asNode().body("{\"metadata\":{\"uid\":\"" + uid + "\"}}")
                .put(podUrl(agent.id))
                .then()
                .statusCode(200);
        return agent;
    }

    private static RequestSpecification asNode() {
        return given().relaxedHTTPSValidation().header("Authorization", "Bearer node-token");
    }

    private String podUrl(String pod) {
        return kubernetes + "/api/v1/namespaces/shop/pods/" + pod;
    }

    private static void refused(ValidatableResponse response) {
        response.statusCode(503).body("detail", containsString("Kubernetes API server"));
    }

    private int capacity(Agent agent) {
        return replica.read(state -> state.shardsOf(new GroupKey("shop", name), agent.id, agent.incarnation))
                .orElseThrow()
                .capacity();
    }

    private String path(Agent agent, String rest) {
        return group + "/members/" + agent.id + rest + "?incarnation=" + agent.incarnation;
    }

    private static ValidatableResponse send(Agent agent, String method, String target, String body) {
        return send(agent.proof(method, target, body), method, target, body);
    }

    /** With a token that the API server would refuse. */
    private static ValidatableResponse send(String proof, String method, String target, String body) {
        RequestSpecification request = as("expired").header(RequestProof.HEADER, proof);
        return (body.isEmpty() ? request : request.body(body))
                .request(method, target)
                .then();
    }

    /** A new token each time, so that the node has to ask. */
    private static RequestSpecification as(String user) {
        return given().header("Authorization", "Bearer x." + user + "." + UUID.randomUUID())
                .contentType("application/json");
    }

    private Agent join(String id) {
        JoinResponse joined = as("ci").body("""
                        {"memberId":"%s","address":"10.1.2.3:80","heartbeat":"udp","heartbeatAddress":"10.1.2.3:7118",
                         "instance":"%s"}""".formatted(id, UUID.randomUUID()))
                .post(group + "/members")
                .then()
                .statusCode(201)
                .extract()
                .as(JoinResponse.class);
        JoinResponse.Heartbeat heartbeat = joined.heartbeat();
        return new Agent(
                id,
                joined.incarnation(),
                HeartbeatKey.of(Objects.requireNonNull(heartbeat.keyId()), Objects.requireNonNull(heartbeat.key())));
    }

    private void apiServer(int fault) {
        given().relaxedHTTPSValidation()
                .body(Integer.toString(fault))
                .put(kubernetes + "/fault")
                .then()
                .statusCode(200);
    }
}
