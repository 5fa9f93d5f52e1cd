package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.node.http.problem.Problems;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.Response;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.stream.IntStream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logmanager.Logger;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What becomes of whoever asks too often, what is written down of it, and how long a right lasts that was withdrawn.
 */
@QuarkusTest
@TestProfile(RateLimitedNode.class)
@Tag("slow")
class AccessLimitsApiTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final PatternFormatter MESSAGE = new PatternFormatter("%m");
    private static final String GROUP = "/v1/namespaces/shop/groups/orders";

    @ConfigProperty(name = "quarkus.http.test-port")
    int port;

    private static Response get(String token, String path) {
        return given().header("Authorization", "Bearer " + token).get(path);
    }

    /** The lines of the audit log, while something is done. */
    static List<JsonNode> audited(Runnable action) throws IOException {
        List<String> lines = new CopyOnWriteArrayList<>();
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord line) {
                lines.add(MESSAGE.format(line));
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger audit = Logger.getLogger("audit");
        audit.addHandler(handler);
        try {
            action.run();
        } finally {
            audit.removeHandler(handler);
        }
        List<JsonNode> parsed = new ArrayList<>();
        for (String line : lines) {
            assertThat(line).doesNotContain("-token");
            parsed.add(JSON.readTree(line));
        }
        return parsed;
    }

    @Test
    void onlyTheCallerThatExceedsTheRateLimitIsToldToRetryLater() {
        List<Response> refused = IntStream.range(0, 2_000)
                .parallel()
                .mapToObj(_ -> get("writer-token", GROUP))
                .filter(answer -> answer.statusCode() == 429)
                .findAny()
                .stream()
                .toList();

        assertThat(refused).isNotEmpty().allSatisfy(answer -> {
            assertThat(answer.contentType()).startsWith(Problems.MEDIA_TYPE);
            assertThat(answer.header("Retry-After")).isEqualTo("1");
        });
        assertThat(get("all-token", GROUP).statusCode()).isEqualTo(404);
    }

    @Test
    void refusalsAndChangesAreLoggedAndReadsAreNot() throws IOException {
        List<JsonNode> lines = audited(() -> {
            // no proxy is trusted by default
            given().header("X-Forwarded-For", "192.0.2.1").get(GROUP).then().statusCode(401);
            get("nobody-token", GROUP + "?x=y").then().statusCode(403);
            get("all-token", GROUP).then().statusCode(404);
            given().header("Authorization", "Bearer all-token")
                    .body("v")
                    .put("/v1/namespaces/shop/kv/audited")
                    .then()
                    .statusCode(201);
        });

        assertThat(lines)
                .allSatisfy(line -> assertThat(line.path("requestId").asText()).isNotEmpty());
        assertThat(lines)
                .extracting(line -> String.join(
                        " ",
                        List.of(
                                line.path("caller").asText(),
                                line.path("verb").asText(),
                                line.path("resource").asText(),
                                line.path("namespace").asText(),
                                line.path("name").asText(),
                                line.path("decision").asText(),
                                line.path("remote").asText())))
                .containsExactly(
                        "system:anonymous get groups shop orders deny 127.0.0.1",
                        "nobody get groups shop orders deny 127.0.0.1",
                        "all update keys shop audited allow 127.0.0.1");
        assertThat(lines).allMatch(line -> !line.path("reason").asText().isEmpty());
    }

    /** The node reloads the file every 10 s. */
    @Test
    void aStreamEndsWhenItsRightIsWithdrawn() throws Exception {
        String policy = Files.readString(PolicyNode.file());
        String group = GROUP + "-watched";
        UUID instance = UUID.randomUUID();
        long incarnation = given().header("Authorization", "Bearer all-token")
                .contentType("application/json")
                .body(Map.of("memberId", "a", "address", "127.0.0.1:9", "heartbeat", "udp", "instance", instance))
                .post(group + "/members")
                .jsonPath()
                .getLong("incarnation");
        Vertx vertx = Vertx.vertx();
        try {
            CompletableFuture<?> ended = CompletableFuture.allOf(
                    endOfStream(vertx, group + "?watch=true"),
                    endOfStream(
                            vertx,
                            group + "?watch=true&memberId=a&incarnation=" + incarnation + "&instance=" + instance));

            Files.writeString(PolicyNode.file(), policy.replace("[get, watch]", "[get]"));

            assertThat(ended).succeedsWithin(Duration.ofSeconds(60));
            assertThat(get("reader-token", group + "?watch=true").statusCode()).isEqualTo(403);
            assertThat(get("reader-token", group).jsonPath().getList("members.memberId"))
                    .contains("a");
        } finally {
            Files.writeString(PolicyNode.file(), policy);
            vertx.close();
        }
    }

    /** Returns once the stream has begun. */
    private CompletableFuture<Boolean> endOfStream(Vertx vertx, String path) throws Exception {
        CompletableFuture<Integer> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        vertx.createHttpClient()
                .request(HttpMethod.GET, port, "127.0.0.1", path)
                .map(request -> request.putHeader("Authorization", "Bearer reader-token"))
                .compose(HttpClientRequest::send)
                .onFailure(begun::completeExceptionally)
                .onSuccess(response -> {
                    response.exceptionHandler(_ -> ended.complete(true))
                            .endHandler(_ -> ended.complete(true))
                            .handler(_ -> {});
                    begun.complete(response.statusCode());
                });
        assertThat(begun.get(10, TimeUnit.SECONDS)).isEqualTo(200);
        return ended;
    }
}
