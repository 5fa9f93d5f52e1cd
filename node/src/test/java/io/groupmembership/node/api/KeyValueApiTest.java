package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.node.access.Operation;
import io.groupmembership.node.access.Operations;
import io.groupmembership.node.api.keys.KeyListResource;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.protocol.Limits;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.hamcrest.Matchers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class KeyValueApiTest {
    private final String path = "/v1/namespaces/default/kv/test/" + UUID.randomUUID();

    @Test
    void aValueIsTheBytesThatWerePut() {
        byte[] value = {0, 1, (byte) 0xFF, '\n', (byte) 0xC3};

        String tag = put(given(), value).then().statusCode(201).extract().header("ETag");

        Response read = given().get(path);
        assertThat(read.statusCode()).isEqualTo(200);
        assertThat(read.contentType()).isEqualTo("application/octet-stream");
        assertThat(read.asByteArray()).isEqualTo(value);
        assertThat(read.header("ETag")).isEqualTo(tag);
        put(given(), new byte[0]).then().statusCode(200).body("key", equalTo(path.substring(path.indexOf("test/"))));
        assertThat(given().get(path).asByteArray()).isEmpty();
        assertThat(given().get(path).statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/x-www-form-urlencoded",
                "Application/X-WWW-Form-Urlencoded; charset=UTF-8",
                "multipart/form-data; boundary=b",
                "application/json",
                "nonsense",
                ""
            })
    void aValueIsTheBodyWhateverItsType(String contentType) throws IOException {
        for (int lines : new int[] {1, 1_000}) {
            byte[] value = ("--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n"
                            + "a=50%&consistency=x\n".repeat(lines) + "\r\n--b--\r\n")
                    .getBytes(StandardCharsets.UTF_8);

            String answer = RawHttp.exchange(
                    RestAssured.port,
                    "PUT " + path + " HTTP/1.1\nContent-Type: " + contentType + "\nContent-Length: " + value.length,
                    value);

            assertThat(answer).startsWith("HTTP/1.1 20");
            assertThat(given().get(path).asByteArray()).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "cas=0, If-None-Match",
        "version=999, If-Match",
        "prevIndex=7, If-Match",
        "prevExist=false, If-None-Match",
        "prevValue=old, ETag",
        "acquire=session, if-leader",
        "release=session, if-leader",
        "ttl=0, metadata",
        "lease=7, metadata",
        "recurse, prefix=PREFIX",
        "Recursive=true, prefix=PREFIX",
        "range_end=z, prefix=PREFIX",
        "flags=0&flags=42, its value",
        "value=new, body",
        "ns=bank, the path names",
        "namespace=staging, the path names",
        "if-match=999, If-Match",
        "token=999, if-leader",
        "flags=0, its value",
        "dry-run=true, takes no query parameters"
    })
    void aWriteWithAParameterIsRefusedWithOurEquivalent(String query, String advice) throws IOException {
        put(given(), "old");

        for (String method : new String[] {"PUT ", "DELETE "}) {
            assertThat(RawHttp.exchange(RestAssured.port, method + path + "?" + query + " HTTP/1.1"))
                    .startsWith("HTTP/1.1 400")
                    .contains("is not supported", advice);
        }

        assertThat(given().get(path + "?" + query).asString()).isEqualTo("old");
    }

    @Test
    void everyWriteTakesExactlyTheParametersOfItsDescription() {
        JsonNode paths = StrictJson.read(given().get("/q/openapi?format=json").asByteArray(), JsonNode.class)
                .path("paths");
        for (Operation operation : Operations.CLIENT_PORT.all()) {
            if (!operation.method().equals("GET")) {
                assertThat(paths
                                .path(operation.path())
                                .required(operation.method().toLowerCase(Locale.ROOT))
                                .findParents("in")
                                .stream()
                                .filter(parameter ->
                                        parameter.path("in").asText().equals("query"))
                                .map(parameter -> parameter.path("name").asText()))
                        .containsExactlyInAnyOrderElementsOf(operation.queryParameters());
            }
        }
        given().delete("/v1/namespaces/default/groups/g/members/a?incarnation_id=999")
                .then()
                .statusCode(400)
                .body("detail", Matchers.containsString("takes only incarnation, exitCode"));
    }

    @ParameterizedTest
    @CsvSource({
        "403, evil.example:7700, Origin: http://evil.example:7700",
        "403, evil.example:7700, User-Agent: Mozilla/5.0",
        "403, 127.0.0.1.evil.example, Accept-Language: en",
        "403, 127.0.0.1:7700, Origin: https://evil.example",
        "403, localhost:7700, Origin: null",
        "200, localhost:8080, Origin: http://localhost:8080",
        "200, [::1]:7700, User-Agent: Mozilla/5.0",
        "200, tunnel.example:7700, User-Agent: curl/8"
    })
    void anOpenNodeOnLoopbackRefusesWebPagesOfOtherOrigins(int status, String host, String header) throws IOException {
        String rest = " HTTP/1.1\r\nConnection: close\r\nHost: " + host + "\r\n" + header + "\r\n\r\n";

        assertThat(statusLine(RestAssured.port, "GET /v1/groups" + rest)).contains(" " + status);
        assertThat(statusLine(InMemoryNode.adminPort(), "GET /v1/raft" + rest)).contains(" " + status);
        assertThat(statusLine(RestAssured.port, "GET /q/health/live" + rest)).contains(" 200");
    }

    private static String statusLine(int port, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void compareAndSetWritesOnlyOverTheVersionThatItNames() {
        String first = put(given(), "1").header("ETag");
        String second = put(given().header("If-Match", first), "2")
                .then()
                .statusCode(200)
                .extract()
                .header("ETag");

        put(given().header("If-Match", first), "3")
                .then()
                .statusCode(412)
                .contentType(Problems.MEDIA_TYPE)
                .header("ETag", second)
                .body("type", equalTo("urn:groupmembership:problem:condition-failed"))
                .body("detail", equalTo("the key has version " + second.replace("\"", "")));
        assertThat(given().get(path).asString()).isEqualTo("2");
    }

    @Test
    void aKeyIsCreatedOnce() {
        put(given().header("If-None-Match", "*"), "1").then().statusCode(201);
        put(given().header("If-None-Match", "*"), "2").then().statusCode(412);
        put(given().header("If-Match", "*"), "3").then().statusCode(200);
    }

    @Test
    void aMissingKeyMatchesNoVersion() {
        put(given().header("If-Match", "*"), "1").then().statusCode(412).header("ETag", nullValue());
        put(given().header("If-Match", "\"1\""), "1").then().statusCode(412);
        given().get(path).then().statusCode(404).contentType(Problems.MEDIA_TYPE);
        given().delete(path).then().statusCode(404);
    }

    @Test
    void aKeyIsDeletedOnceAndOnlyAtTheVersionThatIsNamed() {
        String tag = put(given(), "1").header("ETag");

        given().header("If-Match", "\"0\"").delete(path).then().statusCode(412).header("ETag", tag);
        given().header("If-Match", tag).delete(path).then().statusCode(204).body(equalTo(""));
        given().delete(path).then().statusCode(404);
    }

    @Test
    void aReaderThatHasTheVersionGetsNoBody() {
        String tag = put(given(), "1").header("ETag");

        given().header("If-None-Match", tag)
                .get(path)
                .then()
                .statusCode(304)
                .header("ETag", tag)
                .body(equalTo(""));
        given().header("If-None-Match", "\"1x\"").get(path).then().statusCode(200);
        given().header("If-None-Match", "*").get(path).then().statusCode(304);
    }

    @ParameterizedTest
    @ValueSource(strings = {"17", "W/\"17\"", "\"17\", \"18\"", "x"})
    void anInvalidConditionIsRefusedWithTheNameOfItsHeader(String value) {
        put(given().header("If-Match", value), "1").then().statusCode(400).body("field", equalTo("If-Match"));
        put(given().header("If-None-Match", value), "1").then().statusCode(400).body("field", equalTo("If-None-Match"));
        given().header("If-None-Match", value).get(path).then().statusCode(400).body("field", equalTo("If-None-Match"));
        given().get(path).then().statusCode(404);
    }

    @Test
    void aValueOfExactlyTheLimitIsTakenAndOneByteMoreIsNot() {
        put(given(), new byte[Limits.VALUE_BYTES]).then().statusCode(201);
        put(given(), new byte[Limits.VALUE_BYTES + 1]).then().statusCode(413).contentType(Problems.MEDIA_TYPE);
        assertThat(given().get(path).asByteArray()).hasSize(Limits.VALUE_BYTES);
    }

    @Test
    void anOversizedValueIsRefusedWithTheSizeLimit() throws IOException {
        byte[] file = new byte[Limits.BODY_BYTES + 1];

        String answer =
                RawHttp.exchange(RestAssured.port, "PUT " + path + " HTTP/1.1\nContent-Length: " + file.length, file);

        assertThat(answer).startsWith("HTTP/1.1 413").contains("at most " + Limits.VALUE_BYTES + " bytes");
    }

    @Test
    void theSameWriteWithTheSameKeyIsCarriedOutOnce() {
        String key = UUID.randomUUID().toString();
        String tag = put(given().header("Idempotency-Key", key), "1").header("ETag");
        put(given(), "2").then().statusCode(200);

        put(given().header("Idempotency-Key", key), "1").then().statusCode(201).header("ETag", tag);

        assertThat(given().get(path).asString()).isEqualTo("2");
        put(given().header("Idempotency-Key", key), "3").then().statusCode(422);
        put(given().header("Idempotency-Key", key).header("If-Match", "*"), "1")
                .then()
                .statusCode(422);
    }

    @Test
    void keysAreListedByWhatTheyBeginWith() {
        String prefix = path.substring(path.indexOf("test/"));
        String keys = "/v1/namespaces/default/kv";
        for (String key : List.of("/a", "/b/c", "/b.d", "-other")) {
            given().body("123").put(path + key).then().statusCode(201);
        }

        given().get(keys + "?prefix=" + prefix + "/")
                .then()
                .statusCode(200)
                .body("namespace", equalTo("default"))
                .body("keys.key", equalTo(List.of(prefix + "/a", prefix + "/b.d", prefix + "/b/c")))
                .body("keys.bytes", equalTo(List.of(3, 3, 3)))
                .body("more", equalTo(false));
        given().get(keys + "?prefix=" + prefix + "/b&after=" + prefix + "/b.d")
                .then()
                .body("keys.key", equalTo(List.of(prefix + "/b/c")));
        given().get("/v1/namespaces/empty/kv").then().statusCode(200).body("keys", equalTo(List.of()));
        given().get(keys + "?prefix=/a")
                .then()
                .statusCode(400)
                .body("detail", equalTo("prefix must not begin with a slash"));
    }

    @Test
    void keysAreListedAThousandAtATime() throws IOException {
        for (int i = 0; i <= KeyListResource.MAX_KEYS; i++) {
            // RestAssured needs far more processor time for a request than the node does
            String put = "PUT /v1/namespaces/many/kv/k" + (10_000 + i) + " HTTP/1.1\nContent-Length: 0";
            assertThat(RawHttp.exchange(RestAssured.port, put)).startsWith("HTTP/1.1 201");
        }

        given().get("/v1/namespaces/many/kv")
                .then()
                .body("keys", hasSize(KeyListResource.MAX_KEYS))
                .body("more", equalTo(true));
        given().get("/v1/namespaces/many/kv?after=k10999")
                .then()
                .body("keys.key", equalTo(List.of("k11000")))
                .body("more", equalTo(false));
    }

    @Test
    void aListWithValuesEndsAtOneMebibyte() {
        String list = "/v1/namespaces/default/kv?values=true&prefix=" + path.substring(path.indexOf("test/"));
        given().body("Zürich".getBytes(StandardCharsets.UTF_8)).put(path + "/a");
        given().body(new byte[] {(byte) 0xFF}).put(path + "/b");
        given().body(new byte[Limits.VALUE_BYTES]).put(path + "/c");
        given().body(new byte[Limits.VALUE_BYTES]).put(path + "/d");

        given().get(list)
                .then()
                .body("keys", hasSize(3))
                .body("keys[0].value", equalTo("Zürich"))
                .body("keys[1].valueBase64", equalTo("/w=="))
                .body("more", equalTo(true));
        assertThat(given().get(list.replace("true", "false")).asString()).doesNotContain("value");
        given().get(list.replace("true", "yes")).then().statusCode(400).body("field", equalTo("values"));
    }

    @Test
    void aReadCanBeStale() {
        put(given(), "1").then().statusCode(201);

        given().get(path + "?consistency=stale").then().statusCode(200);
        given().urlEncodingEnabled(false)
                .get(path + "?consistency=")
                .then()
                .statusCode(400)
                .body("field", equalTo("consistency"));
    }

    private Response put(RequestSpecification request, String value) {
        return request.contentType("text/plain").body(value).put(path);
    }

    private Response put(RequestSpecification request, byte[] value) {
        return request.contentType("application/octet-stream").body(value).put(path);
    }
}
