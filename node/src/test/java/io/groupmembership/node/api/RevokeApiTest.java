package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;

import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An agent outside a pod exits while its application may still rely on the lease. */
@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class RevokeApiTest {
    private final String path = "/v1/namespaces/default/groups/revoke-" + UUID.randomUUID();

    @Test
    void onlyTheNamedIncarnationIsRevokedAndItLeadsUntilItsLeaseExpires() {
        int a = given().contentType("application/json")
                .body(Map.of(
                        "memberId", "a", "address", "10.0.0.1:7000", "heartbeat", "udp", "instance", UUID.randomUUID()))
                .post(path + "/members")
                .path("incarnation");

        given().delete(path + "/members/a?revoke=" + (a + 1))
                .then()
                .statusCode(409)
                .body("incarnation", equalTo(a));
        given().delete(path + "/members/b?revoke=" + a).then().statusCode(404);
        given().delete(path + "/members/a?revoke=" + a).then().statusCode(202).body("incarnation", equalTo(a));

        given().get(path).then().body("leader", equalTo("a"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "revoke=0",
                "revoke=true",
                "revoke=1&revoke=2",
                "revoke=1&incarnation=1",
                "revoke=1&instance=00000000-0000-4000-8000-000000000001"
            })
    void anInvalidParameterIsNamed(String query) {
        given().delete(path + "/members/a?" + query).then().statusCode(400).body("field", equalTo("revoke"));
    }
}
