package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;

import io.groupmembership.node.http.problem.Problems;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that are conditional on a leader's token. */
@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class IfLeaderApiTest {
    private final String namespace = "/v1/namespaces/n" + UUID.randomUUID();
    private final String key = namespace + "/kv/a/b";

    @Test
    void aRemovedLeaderChangesNothing() {
        long a = join("a");
        long b = join("b");
        put(given(), b, "early").statusCode(409);
        put(given(), a, "of a").statusCode(201).body("key", equalTo("a/b"));

        given().delete(namespace + "/groups/jobs/members/a").then().statusCode(200);

        put(given(), a, "late").statusCode(409).contentType(Problems.MEDIA_TYPE).body("type", endsWith(":not-leader"));
        given().delete(ifLeader(a)).then().statusCode(409).body("type", endsWith(":not-leader"));
        assertThat(given().get(key).asString()).isEqualTo("of a");
        given().delete(ifLeader(b)).then().statusCode(204);
        given().delete(ifLeader(b)).then().statusCode(404).body("type", endsWith(":key-not-found"));
    }

    @Test
    void theLeaderOfAnotherNamespaceChangesNothing() {
        given().body("v")
                .put("/v1/namespaces/other/groups/jobs/if-leader/" + join("a") + "/kv/a")
                .then()
                .statusCode(409);
    }

    @Test
    void aLeaderCanCompareAndSet() {
        long a = join("a");
        String tag = put(given(), a, "1").extract().header("ETag");

        put(given().header("If-Match", tag), a, "2").statusCode(200);
        put(given().header("If-Match", tag), a, "3").statusCode(412);
    }

    @Test
    void anIdempotencyKeyStandsForOneToken() {
        long a = join("a");
        long b = join("b");
        String tag =
                put(given().header("Idempotency-Key", "k"), a, "v").extract().header("ETag");
        given().delete(namespace + "/groups/jobs/members/a").then().statusCode(200);

        put(given().header("Idempotency-Key", "k"), a, "v").statusCode(201).header("ETag", tag);
        put(given().header("Idempotency-Key", "k"), b, "v").statusCode(422);
        given().header("Idempotency-Key", "k").body("v").put(key).then().statusCode(422);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "01", "x", "null", "1.0", "9999999999999999999"})
    void anInvalidTokenIsRefused(String token) {
        put(given(), token, "v").statusCode(400).body("field", equalTo("token"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"incarnation", "if-leader", "ifLeader"})
    void aConditionInTheQueryIsRefusedWithTheRightForm(String parameter) {
        for (String method : new String[] {"PUT", "DELETE", "GET"}) {
            given().request(method, key + "?" + parameter + "=1")
                    .then()
                    .statusCode(400)
                    .body("field", equalTo(parameter))
                    .body("detail", containsString("/groups/GROUP/if-leader/TOKEN/kv/KEY"));
        }
        given().header("If-Leader", "jobs:1").put(key).then().statusCode(400);
        given().get(key).then().statusCode(404);
    }

    private long join(String memberId) {
        return given().contentType("application/json")
                .body(Map.of("memberId", memberId, "address", "10.0.0.1:7000"))
                .post(namespace + "/groups/jobs/members")
                .jsonPath()
                .getLong("incarnation");
    }

    private String ifLeader(Object token) {
        return namespace + "/groups/jobs/if-leader/" + token + "/kv/a/b";
    }

    private ValidatableResponse put(RequestSpecification request, Object token, String value) {
        return request.body(value).put(ifLeader(token)).then();
    }
}
