package io.groupmembership.client.http;

import static io.groupmembership.client.ScriptedServer.json;
import static io.groupmembership.client.ScriptedServer.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.groupmembership.client.ScriptedServer;
import io.groupmembership.testing.FreePorts;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeCallsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Request READ = Request.get("/v1/groups");
    private static final Transport HTTP =
            new HttpClientTransport(HttpClientTransport.clientBuilder().build(), Optional::empty, 1_000);

    private static NodeCalls calls(NodeCalls.Retry retry, URI... nodes) {
        return new NodeCalls(HTTP, () -> List.of(nodes), TIMEOUT, retry);
    }

    @Test
    void theNodeThatAnsweredLastIsAskedFirst() throws Exception {
        try (ScriptedServer minority = ScriptedServer.of(problem(503, "unavailable", "no majority"));
                ScriptedServer healthy = ScriptedServer.of(json(200, "{}"))) {
            NodeCalls calls = calls(NodeCalls.Retry.NEVER, minority.url(), healthy.url());

            calls.send(READ);
            calls.withLimit(TIMEOUT).send(READ);

            assertThat(minority.requests()).hasSize(1);
            assertThat(healthy.requests()).hasSize(2);
        }
    }

    @Test
    void theFailureHasTheCauseOfEachNode() throws Exception {
        URI down = URI.create("http://127.0.0.1:" + FreePorts.next());
        try (ScriptedServer minority = ScriptedServer.of(problem(503, "unavailable", "no majority"));
                ScriptedServer large = ScriptedServer.of(json(200, "x".repeat(1_001)))) {
            assertThatThrownBy(() -> calls(NodeCalls.Retry.NEVER, down, minority.url(), large.url())
                            .send(READ))
                    .hasMessageContainingAll(
                            down + ": can't connect",
                            minority.url() + " answered with status 503: no majority",
                            large.url() + ": the answer has more than 1000 bytes");
            assertThatThrownBy(() -> calls(NodeCalls.Retry.NEVER, down, minority.url())
                            .send(Request.write("DELETE", "/v1/x", null)))
                    .hasMessageNotContaining("may still take effect");
        }
    }

    @Test
    void anApplicationWaitsForANodeThatDropsConnections() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        try (ScriptedServer starting = ScriptedServer.of(exchange -> {
            if (requests.incrementAndGet() < 3) {
                exchange.close();
            } else {
                json(200, "{}").handle(exchange);
            }
        })) {
            Answer answer = calls(NodeCalls.Retry.UNTIL_LIMIT, starting.url())
                    .send(Request.write("POST", "/v1/x", new byte[1]));

            assertThat(answer.status()).isEqualTo(200);
            assertThat(starting.header("Idempotency-Key"))
                    .hasSize(3)
                    .containsOnly(starting.header("Idempotency-Key").getFirst());
        }
    }

    @Test
    void aRefusalDoesNotHideThatAnEarlierAttemptMayHaveWritten() throws Exception {
        try (ScriptedServer dying = ScriptedServer.of(HttpExchange::close);
                ScriptedServer strict = ScriptedServer.of(problem(403, "forbidden", "no right"))) {
            assertThatThrownBy(() -> calls(NodeCalls.Retry.NEVER, dying.url(), strict.url())
                            .send(Request.write("POST", "/v1/x", null)))
                    .hasMessageContainingAll("the write may still take effect", "no right");
            assertThat(calls(NodeCalls.Retry.NEVER, dying.url(), strict.url())
                            .send(READ)
                            .status())
                    .isEqualTo(403);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "400, invalid",
        "404, not-found",
        "409, older-node",
        "409, member-unavailable",
        "409, still-answering",
        "429, overloaded",
        "500, internal",
        "507, cluster-full",
        "507, namespace-limit"
    })
    void aRefusalThatIsNotStoredLeavesTheOutcomeUnknown(int status, String code) throws Exception {
        try (ScriptedServer unsure = ScriptedServer.of(problem(503, "outcome-unknown", "no majority"));
                ScriptedServer refusing = ScriptedServer.of(problem(status, code, "not now"))) {
            assertThatThrownBy(() -> calls(NodeCalls.Retry.NEVER, unsure.url(), refusing.url())
                            .send(Request.write("PUT", "/v1/x", null)))
                    .hasMessageContainingAll("the write may still take effect", "not now");
        }
    }

    @ParameterizedTest
    @CsvSource({"404, key-not-found", "409, not-leader", "412, condition-failed", "507, store-full"})
    void aRefusalThatIsStoredSettlesAnUnknownOutcome(int status, String code) throws Exception {
        try (ScriptedServer unsure = ScriptedServer.of(problem(503, "outcome-unknown", "no majority"));
                ScriptedServer refusing = ScriptedServer.of(problem(status, code, "never"))) {
            Answer answer = calls(NodeCalls.Retry.NEVER, unsure.url(), refusing.url())
                    .send(Request.write("PUT", "/v1/x", null));

            assertThat(answer.code()).isEqualTo(code);
        }
    }

    @Test
    void aStreamLivesWhileAnythingArrivesAndFailsWhenItIsSilent() throws Exception {
        try (ScriptedServer node =
                        ScriptedServer.of(exchange -> ScriptedServer.begin(exchange, 200, "text/event-stream", ":"));
                InputStream body =
                        HTTP.open(node.url(), READ, Duration.ofSeconds(3)).body()) {
            assertThat(body.read()).isEqualTo(':');
            ScriptedServer.write(node.requests().getFirst(), "\n");
            assertThat(body.read()).isEqualTo('\n');

            assertThatThrownBy(body::read).isInstanceOf(HttpTimeoutException.class);
        }
    }

    @Test
    void theTimeThatIsLeftIsSharedAmongTheNodesThatAreLeft() {
        assertThat(NodeCalls.share(9_000_000_000L, 3)).isEqualTo(Duration.ofSeconds(3));
        assertThat(NodeCalls.share(6_000_000_000L, 1)).isEqualTo(Duration.ofSeconds(6));
        assertThat(NodeCalls.share(-5, 2)).isEqualTo(Duration.ofMillis(250));
    }

    @Test
    void pathsAreEncoded() {
        assertThat(Request.encoded("a/b:c=d")).isEqualTo("a/b:c=d");
        assertThat(Request.encoded("ä ?&%")).isEqualTo("%C3%A4%20%3F%26%25");
        assertThat(Request.get("/x").query("a", "1").query("b", "2 3").path()).isEqualTo("/x?a=1&b=2%203");
    }
}
