package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;

import io.groupmembership.node.api.state.IdempotencyKeys;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.watch.WatchStats;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nobody gets where they may not, by whatever path. */
@QuarkusTest
@TestProfile(PolicyNode.class)
@Tag("slow")
class AccessGuardApiTest {
    private static final String GROUPS = "/v1/namespaces/shop/groups/";

    @Inject
    WatchStats watchStats;

    @Test
    void aBackupNeedsARightOfItsOwn() throws IOException {
        Files.createDirectories(ProcessDirectory.PATH.resolve("in-memory-node"));

        with("reader-token").get("/v1/backup").then().statusCode(403);
        assertThat(with("all-token").get("/v1/backup").asString()).startsWith("gm-backup 1");
    }

    @Test
    void healthAndTheDescriptionAreOpenAndMetricsAreNot() {
        given().get("/q/health/live").then().statusCode(200);
        given().get("/q/openapi").then().statusCode(200);
        given().get("/q/metrics").then().statusCode(401);
        given().post("/q/metrics").then().statusCode(401);
        with("reader-token").get("/q/metrics").then().statusCode(403);
        with("all-token").get("/q/metrics").then().statusCode(200).body(containsString("gm_access_denied_total"));
    }

    @Test
    void nothingThatACallerInventsBecomesALabelOfAMetric() throws IOException {
        for (String token : List.of("unknown", "all-token")) {
            for (String method : List.of("INVENTED", "GET", "OPTIONS", "POST")) {
                for (String path : List.of("/invented", "/page/invented", "/q/health/invented", GROUPS + "invented")) {
                    var _ = RawHttp.exchange(
                            RestAssured.port, method + " " + path + " HTTP/1.1\nAuthorization: Bearer " + token);
                }
            }
        }

        assertThat(with("all-token").get("/q/metrics").asString().lines())
                .anyMatch(line -> line.contains("method=\"OTHER\""))
                .noneMatch(line -> line.toLowerCase(Locale.ROOT).contains("invented"));
    }

    @Test
    void aRefusalNamesTheCallerAndTheDeniedAction() {
        given().get(GROUPS + "orders")
                .then()
                .statusCode(401)
                .contentType(Problems.MEDIA_TYPE)
                .header("WWW-Authenticate", equalTo("Bearer"));
        given().header("Authorization", "Basic YTpi")
                .get(GROUPS + "orders")
                .then()
                .statusCode(401);
        with("unknown").get(GROUPS + "orders").then().statusCode(401);
        with("reader-token")
                .get("/v1/namespaces/bank/groups/orders")
                .then()
                .statusCode(403)
                .contentType(Problems.MEDIA_TYPE)
                .body("type", containsString("forbidden"))
                .body("detail", containsString("reader may not get groups orders in namespace bank"));
    }

    @Test
    void aRuleOpensWhatItNames() {
        String key = "/v1/namespaces/shop/kv/a/b";
        with("reader-token").body("v").put(key).then().statusCode(403);
        with("writer-token").body("v").put(key).then().statusCode(201);
        with("reader-token").get(key).then().statusCode(200);
        with("reader-token").head(key).then().statusCode(200);
        given().head(key).then().statusCode(401);
        join("writer-token", "orders", "a", "k1").then().statusCode(201);
        with("reader-token").get(GROUPS + "orders").then().statusCode(200);
        with("reader-token").get("/v1/groups").then().statusCode(403);
        with("reader-token").get("/v1/watch").then().statusCode(403);
        with("reader-token").delete(GROUPS + "orders/members/a").then().statusCode(403);
    }

    @Test
    void aLeadersWriteAlsoNeedsTheRightToReadTheGroup() {
        long token = join("writer-token", "led", "a", "k2").jsonPath().getLong("incarnation");
        String key = GROUPS + "led/if-leader/" + token + "/kv/led";

        with("reader-token").body("v").put(key).then().statusCode(403).body("detail", containsString("update keys"));
        with("keys-token").body("v").put(key).then().statusCode(403).body("detail", containsString("get groups led"));
        with("keys-token").delete(key).then().statusCode(403);
        with("writer-token").body("v").put(key).then().statusCode(201);
        // through the framework, not by a direct route
        with("writer-token").accept("application/json, */*").delete(key).then().statusCode(204);
    }

    @Test
    void theRightToListKeysRevealsNoValue() {
        String keys = "/v1/namespaces/shop/kv";

        with("keys-token").get(keys).then().statusCode(200);
        for (String request : new String[] {"?values=true", "?VALUES=true", "?watch=true", "/a?watch=true"}) {
            with("keys-token").get(keys + request).then().statusCode(403).body("detail", containsString("get keys"));
        }
        with("reader-token")
                .get(keys + "?watch=true")
                .then()
                .statusCode(403)
                .body("detail", containsString("list keys"));
        with("writer-token").get(keys + "?values=true").then().statusCode(200);
    }

    @Test
    void anAuthorizedWatcherOfAKeyIsForgottenWhenItDisconnects() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), RestAssured.port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("GET /v1/namespaces/shop/kv/a?watch=true HTTP/1.1\r\nHost: test\r\n"
                                    + "Authorization: Bearer reader-token\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readNBytes(12))
                    .asString(StandardCharsets.US_ASCII)
                    .endsWith("200");
            assertThat(watchStats.watchers()).isPositive();
        }

        await().until(() -> watchStats.watchers() == 0);
    }

    @Test
    void theIdempotencyKeyOfAnotherCallerBringsNothingOfTheirs() {
        join("writer-token", "replayed", "a", "same-key").then().statusCode(201);
        join("writer-token", "replayed", "a", "same-key").then().statusCode(201);

        // were it one request, this would be the first answer again
        join("all-token", "replayed", "a", "same-key").then().statusCode(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/namespaces/shop/groups/../../bank/groups/orders",
                "/v1/namespaces/shop/groups/%2e%2e/%2e%2e/bank/groups/orders",
                "/v1/namespaces/shop%2f..%2fbank/groups/orders",
                "/v1/namespaces/shop;x=y/groups/orders",
                "/v1/namespaces/shop/kv/..%2F..%2Fbank%2Fkv%2Fa",
                "/v1/namespaces/shop/kv/%252e%252e/a"
            })
    void anAmbiguousPathIsRefusedBeforeAuthorization(String path) {
        with("writer-token").urlEncodingEnabled(false).get(path).then().statusCode(400);
    }

    @Test
    void aNameIsDecodedBeforeAuthorization() {
        // %62ank is bank
        with("writer-token")
                .urlEncodingEnabled(false)
                .get("/v1/namespaces/%62ank/groups/orders")
                .then()
                .statusCode(403)
                .body("detail", containsString("in namespace bank"));
        join("writer-token", "decoded", "a", "k2").then().statusCode(201);
        with("reader-token")
                .urlEncodingEnabled(false)
                .get("/v1/namespaces/%73hop/groups/decoded")
                .then()
                .statusCode(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"169.254.169.254:80", "10.0.0.1:22", "[::ffff:10.0.0.1]:80"})
    void aHeartbeatAddressOutsideTheAllowedNetworksIsRefused(String address) {
        with("writer-token")
                .contentType("application/json")
                .body("{\"memberId\":\"a\",\"address\":\"127.0.0.1:1\",\"heartbeatAddress\":\"" + address + "\"}")
                .post(GROUPS + "elsewhere/members")
                .then()
                .statusCode(400)
                .body("field", equalTo("heartbeatAddress"));
    }

    @Test
    void unknownPathsAndMethodsAreReportedOnlyAfterAuthentication() {
        given().get("/v1/unknown").then().statusCode(401);
        with("all-token").get("/v1/unknown").then().statusCode(404);
        with("all-token").patch(GROUPS + "orders").then().statusCode(405);
    }

    private static Response join(String token, String group, String member, String key) {
        return with(token)
                .contentType("application/json")
                .header(IdempotencyKeys.HEADER, key)
                .body("{\"memberId\":\"" + member
                        + "\",\"address\":\"127.0.0.1:1\",\"instance\":\"11111111-2222-4333-8444-555555555555\"}")
                .post(GROUPS + group + "/members");
    }

    private static RequestSpecification with(String token) {
        return given().header("Authorization", "Bearer " + token);
    }
}
