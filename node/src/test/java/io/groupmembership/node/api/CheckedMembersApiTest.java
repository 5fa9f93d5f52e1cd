package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;

import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members that join as not ready, because their agent checks the application. */
@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class CheckedMembersApiTest {
    private final String group = "/v1/namespaces/default/groups/c-" + UUID.randomUUID();

    private ValidatableResponse post(String path, String body) {
        return given().contentType("application/json")
                .body(body.replace('\'', '"'))
                .post(group + path)
                .then();
    }

    private ValidatableResponse join(String id, String fields) {
        return post("/members", "{'memberId':'" + id + "','address':'127.0.0.1:9'," + fields + "}");
    }

    private static String ofAgent(String field) {
        return "'heartbeat':'udp','instance':'" + UUID.randomUUID() + "'," + field;
    }

    @Test
    void onlyAStandbyLeadsBeforeItIsReadyAndNeitherIsScraped() {
        join("a", ofAgent("'ready':false")).statusCode(201);
        given().get(group).then().body("leader", nullValue());
        join("b", ofAgent("'standby':true")).statusCode(201);
        given().get(group).then().body("leader", equalTo("b")).body("members.ready", contains(false, false));
        given().get(group + "/prometheus").then().body("$", empty());

        post("/members/b", "{'ready':true}").statusCode(200);

        given().get(group + "/prometheus").then().body("labels.__meta_groupmembership_member", contains("b"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'standby':true | standby",
                "'ready':false,'keep':true | ready",
                "'heartbeat':'udp','instance':'0f0e0d0c-0b0a-4908-8706-050403020100','standby':true,'ready':true | ready"
            })
    void aContradictionIsRefused(String fields, String field) {
        join("a", fields).statusCode(400).body("field", equalTo(field));
    }
}
