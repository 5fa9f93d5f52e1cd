package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(InMemoryNode.class)
@Tag("slow")
class FastPathRoutesApiTest {
    private static final String JSON = "Content-Type: application/json";
    private static final String MEMBER = "{\"memberId\":\"a\",\"address\":\"127.0.0.1:1\"}";

    private record Step(int status, String method, String path, String header, String body) {}

    private static final List<Step> STEPS = List.of(
            new Step(404, "GET", "kv/a/b", "", ""),
            new Step(201, "PUT", "kv/a/b", "", "one"),
            new Step(200, "PUT", "kv/a/b", "Content-Type: application/x-www-form-urlencoded", "a=b"),
            new Step(412, "PUT", "kv/a/b", "If-None-Match: *", "two"),
            new Step(200, "GET", "kv/a/b", "Accept: application/json", ""),
            new Step(200, "GET", "kv/a/b?consistency=stale", "Accept: */*", ""),
            new Step(400, "GET", "kv/a/b?consistency=any", "", ""),
            new Step(304, "GET", "kv/a/b", "If-None-Match: *", ""),
            new Step(200, "PUT", "kv/a/b", "", ""),
            new Step(200, "GET", "kv/a/b", "", ""),
            new Step(204, "DELETE", "kv/a/b", "", ""),
            new Step(201, "POST", "groups/g/members", JSON, MEMBER),
            new Step(200, "POST", "groups/g/members:batch", JSON, "{\"members\":[" + MEMBER + "]}"),
            new Step(409, "PUT", "groups/g/if-leader/999999999/kv/a/b", "", "one"),
            new Step(409, "DELETE", "groups/g/if-leader/999999999/kv/a/b", "", ""),
            new Step(400, "PUT", "groups/g/if-leader/x/kv/a/b", "", "one"),
            new Step(400, "POST", "groups/G/members", JSON, MEMBER),
            new Step(400, "POST", "groups/g/members", JSON, "{"),
            new Step(415, "POST", "groups/g/members", "Content-Type: text/plain", MEMBER),
            new Step(200, "DELETE", "groups/g/members/a", "", ""),
            new Step(404, "DELETE", "groups/g/members/a", "", ""));

    /** An encoded letter in the path leaves the request to the framework. */
    @Test
    void answersAreTheSameAsThoseOfTheFramework() throws IOException {
        for (Step step : STEPS) {
            assertThat(answer("direct1", step))
                    .as("%s", step)
                    .containsExactlyInAnyOrderElementsOf(answer("%64irect2", step));
        }
    }

    @Test
    void metricsNameTheRouteInsteadOfTheKeyOrMember() throws IOException {
        for (Step step : STEPS) {
            var _ = answer("measured", step);
        }

        assertThat(given().get("/q/metrics").asString().lines().filter(line -> line.startsWith("http_server_requests")))
                .anyMatch(line -> line.contains("uri=\"/v1/namespaces/{namespace}/kv/{key:.+}\""))
                .noneMatch(line -> line.contains("measured"));
    }

    /** The lines of the answer, without the numbers that differ from request to request. */
    private static List<String> answer(String namespace, Step step) throws IOException {
        String head = "%s /v1/namespaces/%s/%s HTTP/1.1\nX-Request-Id: same\nContent-Length: %d\n%s"
                .formatted(step.method(), namespace, step.path(), step.body().length(), step.header());
        String answer = RawHttp.exchange(RestAssured.port, head, step.body().getBytes(StandardCharsets.UTF_8));
        assertThat(answer).as("%s", step).startsWith("HTTP/1.1 " + step.status());
        return answer.replaceAll("[0-9]+", "0").lines().toList();
    }
}
