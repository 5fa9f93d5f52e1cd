package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;

import io.groupmembership.protocol.AgentInstance;
import io.groupmembership.protocol.Machine;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Policies that need three seats. */
@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class SeatsApiTest {
    private final String path = "/v1/namespaces/default/groups/seats-" + UUID.randomUUID();

    @AfterEach
    void freeTheSeats() {
        putPolicy(Map.of()).statusCode(200);
    }

    @Test
    void aShortLeaseGetsThreeSeatsAndTheDefaultOne() {
        putPolicy(Map.of("intervalMillis", 100, "misses", 4)).statusCode(200).body("seats", equalTo(3));
        policy().body("seats", equalTo(3)).body("warning", nullValue());
        join("a", current()).statusCode(201).body("lease.intervalMillis", equalTo(100));

        putPolicy(Map.of("seats", 3)).statusCode(200).body("seats", nullValue());
    }

    @Test
    void anOlderAgentGetsALeaseThatOutlastsAnElection() {
        putPolicy(Map.of("intervalMillis", 100, "misses", 4));

        join("old", UUID.randomUUID())
                .statusCode(201)
                .body("lease.intervalMillis", equalTo(1_000))
                .body("lease.misses", equalTo(7));

        policy().body("warning", containsString("1 member has one seat and the policy 1s x 7"));
    }

    @Test
    void badSeatsAndTooFewMissesAreRefused() {
        putPolicy(Map.of("seats", 2)).statusCode(400).body("field", equalTo("seats"));
        putPolicy(Map.of("intervalMillis", 100, "misses", 2))
                .statusCode(400)
                .body("detail", containsString("Allow more misses"));
        putPolicy(Map.of("intervalMillis", 100, "seats", 1))
                .statusCode(400)
                .body("detail", containsString("or three seats"));
    }

    @Test
    void aJoinOrAPolicyAboveTheLimitIsRefused() {
        putPolicy(Map.of("intervalMillis", 100, "misses", 4));
        joinMany("m", 200);

        join("more", current())
                .statusCode(507)
                .body("type", endsWith(":too-many-heartbeats"))
                .body("detail", containsString("6000 heartbeats a second"));
        putPolicy(Map.of("intervalMillis", 200, "misses", 4)).statusCode(200);
        join("more", current()).statusCode(201);
        putPolicy(Map.of("intervalMillis", 100, "misses", 4)).statusCode(507);
        policy().body("intervalMillis", equalTo(200));
    }

    @Test
    void anAgentThatRepeatsItsKeyJoinsOnceThereIsRoom() {
        putPolicy(Map.of("intervalMillis", 100, "misses", 4));
        joinMany("m", 200);
        Map<String, Object> joiner = joiner("more", current());
        Supplier<ValidatableResponse> join = () -> given().header("Idempotency-Key", "same")
                .contentType("application/json")
                .body(joiner)
                .post(path + "/members")
                .then();
        join.get().statusCode(507);

        putPolicy(Map.of("intervalMillis", 200, "misses", 4)).statusCode(200);

        Object incarnation = join.get().statusCode(201).extract().path("incarnation");
        join.get().statusCode(200).body("incarnation", equalTo(incarnation));
    }

    @Test
    void aboveTheLimitWhatWorksWithOneSeatGetsOneAndAWarning() {
        Map<String, Integer> policy = Map.of("intervalMillis", 1_000, "misses", 5);
        putPolicy(policy).body("seats", equalTo(3));
        joinMany("m", 1_000);
        joinMany("n", 500);

        join("more", current()).statusCode(201).body("lease.misses", equalTo(5));
        policy().body("warning", containsString("1 member has one seat"));
        putPolicy(policy).statusCode(200).body("seats", nullValue()).body("warning", containsString("limit of 6000"));
    }

    private static UUID current() {
        return AgentInstance.of(Machine.UNKNOWN, UUID.randomUUID());
    }

    private static Map<String, Object> joiner(String memberId, UUID instance) {
        return Map.of("memberId", memberId, "address", "10.0.0.1:7000", "heartbeat", "udp", "instance", instance);
    }

    private ValidatableResponse join(String memberId, UUID instance) {
        return post("/members", joiner(memberId, instance));
    }

    private void joinMany(String prefix, int count) {
        Object members = IntStream.range(0, count)
                .mapToObj(i -> joiner(prefix + i, current()))
                .toList();
        post("/members:batch", Map.of("members", members)).body("results[-1].status", equalTo(201));
    }

    private ValidatableResponse post(String resource, Object body) {
        return given().urlEncodingEnabled(false)
                .contentType("application/json")
                .body(body)
                .post(path + resource)
                .then();
    }

    private ValidatableResponse putPolicy(Map<String, Integer> policy) {
        return given().contentType("application/json")
                .body(policy)
                .put(path + "/policy")
                .then();
    }

    private ValidatableResponse policy() {
        return given().get(path + "/policy").then().statusCode(200);
    }
}
