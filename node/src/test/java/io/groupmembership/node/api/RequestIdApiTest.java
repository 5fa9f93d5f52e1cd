package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.matchesPattern;

import io.groupmembership.node.api.InMemoryReplica.Mood;
import io.groupmembership.node.http.problem.ProblemMapper;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class RequestIdApiTest {
    private static final String MADE = "[0-9a-f]{16}";

    @Inject
    InMemoryReplica replica;

    @AfterEach
    void recover() {
        replica.setMood(Mood.WORKING);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/namespaces/default/groups/nobody", // of a resource
                "/v1/namespaces/default/groups/G?watch=true", // of a stream
                "/v1/nothing", // of the router
                "/v1/groups/" // of the gate
            })
    void everyProblemNamesItsRequest(String path) {
        Response made = given().urlEncodingEnabled(false).get(path);
        String id = made.header("X-Request-Id");

        assertThat(made.statusCode()).isBetween(400, 499);
        assertThat(id).matches(MADE);
        made.then().body("requestId", equalTo(id));
        given().urlEncodingEnabled(false)
                .header("X-Request-Id", "Root=1-67891233-abc/def")
                .get(path)
                .then()
                .header("X-Request-Id", "Root=1-67891233-abc/def")
                .body("requestId", equalTo("Root=1-67891233-abc/def"));
    }

    @Test
    void aSuccessfulResponseHasTheRequestIdInAHeader() {
        given().header("X-Request-Id", "mine")
                .get("/v1/groups")
                .then()
                .statusCode(200)
                .header("X-Request-Id", "mine");
        given().get("/v1/groups").then().header("X-Request-Id", matchesPattern(MADE));
    }

    @Test
    void anInvalidRequestIdIsReplaced() {
        for (String bad : List.of("a b", "a\"b", "a%0Ab", "ÿ", "", "x".repeat(129))) {
            given().header("X-Request-Id", bad)
                    .get("/v1/groups")
                    .then()
                    .statusCode(200)
                    .header("X-Request-Id", matchesPattern(MADE));
        }
        given().header("X-Request-Id", "one", "two")
                .get("/v1/groups")
                .then()
                .header("X-Request-Id", matchesPattern(MADE));
        given().header("X-Request-Id", "x".repeat(128))
                .get("/v1/groups")
                .then()
                .header("X-Request-Id", "x".repeat(128));
    }

    @Test
    void theLogSaysWhichRequestFailed() {
        List<String> lines = new CopyOnWriteArrayList<>();
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord logged) {
                lines.add(new PatternFormatter("%s").format(logged));
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        Logger log = Logger.getLogger(ProblemMapper.class.getName());
        log.addHandler(handler);
        try {
            replica.setMood(Mood.FAILING);
            given().header("X-Request-Id", "r-1").get("/v1/groups").then().statusCode(500);
            given().header("X-Request-Id", "r-2").get("/v1/watch").then().statusCode(500);
        } finally {
            log.removeHandler(handler);
        }

        assertThat(lines).containsExactly("request r-1 failed", "request r-2 failed");
    }
}
