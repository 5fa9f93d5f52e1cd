package io.groupmembership.node.admin;

import static io.restassured.RestAssured.given;

import io.groupmembership.node.api.InMemoryNode;
import io.groupmembership.node.api.PolicyNode;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.specification.RequestSpecification;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(PolicyNode.class)
@Tag("slow")
class AdminGuardApiTest {
    @Test
    void onlyAuthorizedCallersAreServed() {
        admin("all-token").get("/v1/raft").then().statusCode(200);
        admin("reader-token").get("/v1/raft").then().statusCode(403);
        admin("all-token").get("/v1/unknown").then().statusCode(404);
    }

    private static RequestSpecification admin(String token) {
        return given().port(InMemoryNode.adminPort()).header("Authorization", "Bearer " + token);
    }
}
