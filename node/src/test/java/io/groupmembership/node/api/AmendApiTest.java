package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.protocol.api.Problem;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members that are changed and stay members. */
@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class AmendApiTest {
    private final String path = "/v1/namespaces/default/groups/amend-" + UUID.randomUUID();

    @Inject
    InMemoryReplica replica;

    private int join(String memberId, String more) {
        return given().contentType("application/json")
                .body("{\"memberId\":\"" + memberId + "\",\"address\":\"10.0.0.1:7000\"" + more + "}")
                .post(path + "/members")
                .then()
                .extract()
                .path("incarnation");
    }

    private ValidatableResponse amend(String member, String body) {
        return given().contentType("application/json")
                .body(body)
                .post(path + "/members/" + member)
                .then();
    }

    @Test
    void aLeaderWithAnAgentLeadsUntilItGivesTheLeadBack() {
        int a = join("a", ",\"heartbeat\":\"udp\",\"instance\":\"" + UUID.randomUUID() + "\"");
        join("b", "");
        amend("a", "{\"drained\":true}")
                .statusCode(200)
                .body("incarnation", equalTo(a))
                .body("view", equalTo(3))
                .body("drained", equalTo(true))
                .body("ready", equalTo(true))
                .body("leadOrder", equalTo(a));
        given().get(path)
                .then()
                .body("leader", equalTo("a"))
                .body("members[0].drained", equalTo(true))
                .body("members[1].drained", nullValue());
        amend("a?incarnation=" + a, "{\"lead\":false}").statusCode(200).body("leadOrder", equalTo(0));
        given().get(path).then().body("leader", equalTo("b")).body("members", hasSize(2));
    }

    @Test
    void aMemberThatJoinsWithOtherMetadataIsTheSameAndKeepsTheLead() {
        int a = join("a", ",\"metadata\":{\"weight\":\"1\"}");
        join("b", "");
        assertThat(join("a", ",\"metadata\":{\"weight\":\"2\"}")).isEqualTo(a);
        given().get(path)
                .then()
                .body("view", equalTo(3))
                .body("leader", equalTo("a"))
                .body("members[0].metadata.weight", equalTo("2"));
        amend("a", "{\"metadata\":{}}").statusCode(200).body("view", equalTo(4));
        given().get(path).then().body("members[0].metadata.weight", nullValue());
    }

    private ValidatableResponse moveLead(String body) {
        return given().contentType("application/json")
                .body(body)
                .post(path + "/leaders")
                .then();
    }

    @Test
    void theLeadMovesOnRequestUnlessAnotherTokenLeads() {
        int a = join("a", "");
        join("b", "");
        int c = join("c", "");

        moveLead("{\"memberId\":\"c\",\"token\":" + a + "}").statusCode(200).body("token", equalTo(c));
        moveLead("{\"memberId\":\"b\",\"token\":" + a + "}").statusCode(409);

        given().get(path).then().body("leader", equalTo("c"));
        given().get(path + "/leaders").then().body("terms[1].end.reason", equalTo("handed-over"));
    }

    @Test
    void aWrongChoiceOfALeaderIsRefused() {
        join("a", "");
        join("b", ",\"ready\":false");

        moveLead("{}").statusCode(400).body("field", equalTo("memberId"));
        moveLead("{\"memberId\":\"a b\"}").statusCode(400).body("field", equalTo("memberId"));
        moveLead("{\"memberId\":\"a\",\"token\":0}").statusCode(400).body("field", equalTo("token"));
        moveLead("{\"memberId\":\"x\"}").statusCode(404);
        moveLead("{\"memberId\":\"b\"}").statusCode(409).body("type", equalTo(Problem.TYPE_PREFIX + "cannot-lead"));
        amend("a", "{\"metadata\":{\"groupmembership.io/priority\":\"high\"}}")
                .statusCode(400)
                .body("field", equalTo("metadata.groupmembership.io/priority"));
    }

    @Test
    void aTerminatingLeaderKeepsTheLeadButGainsNoWork() {
        String uid = "\"kubernetes.io/pod-uid\":\"" + UUID.randomUUID() + "\"";
        int a = join(
                "a", ",\"heartbeat\":\"udp\",\"instance\":\"" + UUID.randomUUID() + "\",\"metadata\":{" + uid + "}");
        given().contentType("application/json").body("{\"count\":4}").put(path + "/shards");
        GroupKey group = new GroupKey("default", path.substring(path.lastIndexOf('/') + 1));
        replica.submitTogether(List.of(new Command.ReportShards(group, "a", a, 4, List.of(), Optional.empty())));
        given().get(path + "/shards").then().body("takers", equalTo(1));
        String mark = "{\"metadata\":{\"groupmembership.io/terminating\":\"true\"";

        amend("a", mark + "}}").statusCode(400);
        amend("a", mark + "," + uid + "}}").statusCode(200).body("leadOrder", equalTo(a));

        given().get(path + "/shards").then().body("takers", equalTo(0));
        amend("a", "{\"lead\":false,\"token\":" + a + "}").statusCode(200);
        amend("a", "{\"lead\":true}").statusCode(503);
        amend("a", "{\"drained\":false}").statusCode(400);
        amend("a", "{\"metadata\":{" + uid + "}}").statusCode(400);
    }

    @Test
    void aPodSaysItselfWhichPodItIs() {
        join("a", ",\"metadata\":{\"kubernetes.io/pod-uid\":\"" + UUID.randomUUID() + "\"}");
        amend("a", "{\"metadata\":{}}").statusCode(400).body("field", equalTo("metadata"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                          | 400 | drained",
                "{\"drained\":\"yes\"}       | 400 | drained",
                "{\"token\":1}               | 400 | token",
                "{\"lead\":true,\"token\":1}   | 400 | token",
                "{\"lead\":false,\"token\":0}  | 400 | token",
                "{\"lead\":false,\"token\":\"1\"} | 400 | token",
                "{\"drain\":true}            | 400 | drain",
                "{\"metadata\":{\"a b\":\"\"}} | 400 | metadata",
            })
    void anInvalidAmendmentIsReportedAndChangesNothing(String body, int status, String field) {
        join("a", "");
        amend("a", body).statusCode(status).body("field", equalTo(field)).body("detail", not(containsString("null")));
        given().get(path).then().body("view", equalTo(1));
    }

    @Test
    void nobodyIsChangedInTheNameOfAnother() {
        int a = join("a", "");
        amend("a?incarnation=" + (a + 1), "{\"drained\":true}").statusCode(409).body("incarnation", equalTo(a));
        amend("b", "{\"drained\":true}").statusCode(404);
    }

    private int joinWithAgent(String memberId) {
        return join(memberId, ",\"heartbeat\":\"udp\",\"instance\":\"" + UUID.randomUUID() + "\"");
    }

    @Test
    void aRequestGivesUpOnlyTheTokenThatItNames() {
        int a = joinWithAgent("a");
        String giveUp = "{\"lead\":false,\"token\":" + a + "}";

        amend("a?incarnation=" + a, giveUp).statusCode(200).body("leadOrder", equalTo(0));
        int next = amend("a", "{\"lead\":true}").extract().path("leadOrder");

        amend("a?incarnation=" + a, giveUp).statusCode(200).body("leadOrder", equalTo(next));
        given().get(path).then().body("leader", equalTo("a"));
    }

    @Test
    void aRepetitionWithoutTheTokenUnderTheSameKeyIsTheSameRequest() throws IOException {
        int a = joinWithAgent("a");

        assertThat(asAgent(a, "{\"lead\":false,\"token\":" + a + "}", "Idempotency-Key: k"))
                .startsWith("HTTP/1.1 200");
        amend("a", "{\"lead\":true}").statusCode(200);

        assertThat(asAgent(a, "{\"lead\":false}", "Idempotency-Key: k")).startsWith("HTTP/1.1 200");
        given().get(path).then().body("leader", equalTo("a"));
    }

    @Test
    void onlyARequestWithoutTokenKeyAndUserAgentIsRefused() throws IOException {
        int a = joinWithAgent("a");
        amend("a", "{\"drained\":true}").statusCode(200);

        assertThat(asAgent(a, "{\"lead\":false}", ""))
                .startsWith("HTTP/1.1 503")
                .contains("upgrade it");
        given().get(path).then().body("leader", equalTo("a"));

        assertThat(asAgent(a, "{\"lead\":false}", "Idempotency-Key: k"))
                .startsWith("HTTP/1.1 200")
                .contains("\"leadOrder\":0");
    }

    /** Without a User-Agent. */
    private String asAgent(int incarnation, String body, String header) throws IOException {
        return RawHttp.exchange(
                RestAssured.port,
                "POST " + path + "/members/a?incarnation=" + incarnation + " HTTP/1.1\nContent-Type: application/json\n"
                        + "Content-Length: " + body.length() + "\n" + header,
                body.getBytes(StandardCharsets.UTF_8));
    }
}
