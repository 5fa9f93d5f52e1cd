package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;

import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An agent says how its command has ended when it leaves. */
@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class CommandResultApiTest {
    private final String path = "/v1/namespaces/default/groups/job-" + UUID.randomUUID();

    private int join() {
        return given().contentType("application/json")
                .body(Map.of(
                        "memberId", "a", "address", "10.0.0.1:7000", "heartbeat", "udp", "instance", UUID.randomUUID()))
                .post(path + "/members")
                .path("incarnation");
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0.0 s", "7, 3200, 3.2 s", "137, 61000, 1 min 1 s", "-1, 90060000, 25 h 1 min"})
    void theResultIsRecordedWithTheRemovalAndTheTerm(int exitCode, int millis, String time) {
        given().delete(path + "/members/a?incarnation=" + join() + "&exitCode=" + exitCode + "&ranMillis=" + millis)
                .then()
                .statusCode(200);

        String why = "its command exited with " + exitCode + " after " + time;
        given().get(path + "/removals")
                .then()
                .body("removals[0].why", equalTo(why))
                .body("removals[0].command", equalTo(Map.of("exitCode", exitCode, "ranMillis", millis)));
        given().get(path + "/leaders").then().body("terms[0].end.why", equalTo("left: " + why));
        given().get(path + "/leaders?brief=true").then().body("terms[0].end.why", equalTo("left"));
    }

    @ParameterizedTest
    @CsvSource({
        "incarnation=1&exitCode=7, ranMillis",
        "incarnation=1&ranMillis=7, exitCode",
        "incarnation=1&exitCode=2147483648&ranMillis=1, exitCode",
        "incarnation=1&exitCode=0&ranMillis=-1, ranMillis",
        "incarnation=1&exitCode=0&ranMillis=1s, ranMillis",
        "exitCode=0&ranMillis=1, incarnation"
    })
    void anInvalidParameterIsNamed(String query, String field) {
        given().delete(path + "/members/a?" + query).then().statusCode(400).body("field", equalTo(field));
    }
}
