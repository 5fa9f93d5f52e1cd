package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;

import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.ValidatableResponse;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the resources for shards accept. {@code ShardsIT} has real agents. */
@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class ShardsApiTest {
    private final String path = "/v1/namespaces/default/groups/shards-" + UUID.randomUUID();

    private ValidatableResponse send(String method, String rest, String json) {
        return given().contentType("application/json")
                .body(json)
                .request(method, path + rest)
                .then();
    }

    @Test
    void aGroupHasNoShardsUntilTheirCountIsSet() {
        given().get(path + "/shards").then().statusCode(200).body("count", equalTo(0));

        send("PUT", "/shards", "{\"count\":8}").statusCode(200);

        given().get(path + "/shards?summary=true")
                .then()
                .body("count", equalTo(8))
                .body("problem.reason", equalTo("NoTakers"));
        send("PUT", "/if-owner/0/1/kv/k", "v").statusCode(409).body("type", endsWith(":not-owner"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        PUT  | /shards                        | {}                                    | count
        PUT  | /shards                        | {"count":65537}                       | count
        PUT  | /shards                        | {"count":-1}                          | count
        PUT  | /shards                        | {"count":1,"names":[]}                | names
        POST | /members/a/shards              | {"capacity":1}                        | incarnation
        POST | /members/a/shards?incarnation=1 | {}                                   | capacity
        POST | /members/a/shards?incarnation=1 | {"capacity":1,"released":[null]}     | released[0].token
        POST | /members/a/shards?incarnation=1 | {"capacity":1,"released":[{"token":1}]} | released[0].shard
        POST | /members/a/shards?incarnation=1 | {"capacity":1,"failures":[null]}     | failures[0]
        POST | /members/a/shards?incarnation=1 | {"capacity":1,"failures":[{"shard":1,"exitCode":256}]} | failures[0].exitCode
        POST | /members/a/shards?incarnation=1 | {"capacity":1,"failures":[{"shard":1,"exitCode":1},{"shard":1,"exitCode":1}]} | failures[1].shard
        PUT  | /if-owner/65536/1/kv/k         | v                                     | shard
        PUT  | /if-owner/0/0/kv/k             | v                                     | token
        """)
    void badInputNamesItsField(String method, String rest, String json, String field) {
        send(method, rest, json).statusCode(400).body("field", equalTo(field));
    }

    @Test
    void onlyAMemberHasAStreamOrReports() {
        given().get(path + "/members/a/shards?incarnation=1").then().statusCode(404);
        send("POST", "/members/a/shards?incarnation=1", "{\"capacity\":1}").statusCode(404);
    }
}
