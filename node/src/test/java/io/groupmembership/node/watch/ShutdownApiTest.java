package io.groupmembership.node.watch;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.equalTo;

import io.groupmembership.node.api.InMemoryNode;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.watch.EventClient.Stream;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** A node of its own, because it does not come back: one that takes two watchers, and then shuts down. */
@Tag("slow")
@QuarkusTest
@TestProfile(ShutdownApiTest.TwoWatchers.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ShutdownApiTest {
    /** The node of the other tests, with room for two watchers. */
    public static final class TwoWatchers implements QuarkusTestProfile {
        private final InMemoryNode node = new InMemoryNode();

        @Override
        public Map<String, String> getConfigOverrides() {
            Map<String, String> overrides = new HashMap<>(node.getConfigOverrides());
            overrides.put("gm.max-watchers", "2");
            return overrides;
        }

        @Override
        public Set<Class<?>> getEnabledAlternatives() {
            return node.getEnabledAlternatives();
        }
    }

    @Inject
    Event<ShutdownDelayInitiatedEvent> shutdown;

    @Inject
    WatchStats stats;

    @Test
    @Order(1)
    void oneWatcherMoreThanTheNodeTakesIsSentElsewhere() throws IOException {
        try (EventClient client = new EventClient(RestAssured.port, 4)) {
            Stream first = client.open("/v1/watch", Optional.empty()).join();
            client.open("/v1/watch", Optional.empty()).join();

            given().get("/v1/watch")
                    .then()
                    .statusCode(503)
                    .contentType(Problems.MEDIA_TYPE)
                    .header("Retry-After", "1");
            assertThat(stats.refused()).isEqualTo(1);
            assertThat(answerUntilClosed("GET /v1/watch HTTP/1.1\r\nHost: test\r\n\r\n"))
                    .startsWith("HTTP/1.1 503")
                    .endsWith("}");
            first.close();
            await().until(() -> stats.watchers() == 1);
            client.open("/v1/namespaces/default/groups/g?watch=true", Optional.empty())
                    .join();
        }
        await().until(() -> stats.watchers() == 0);
    }

    @Test
    @Order(2)
    void agentsTakeThePlacesOfTheirNamespacesWatchersButAMadeUpInstanceDoesNot() {
        try (EventClient client = new EventClient(RestAssured.port, 8)) {
            Stream older = client.open("/v1/namespaces/default/watch", Optional.empty())
                    .join();
            Stream newer = client.open("/v1/namespaces/default/kv?watch=true", Optional.empty())
                    .join();
            String ofAgent = joinAgent("a");
            long refused = stats.refused();

            Stream madeUp = client.open(
                            ofAgent.replaceAll("instance=.*", "instance=" + UUID.randomUUID()), Optional.empty())
                    .join();
            await().until(() -> madeUp.ended);
            assertThat(stats.refused()).isEqualTo(refused);

            Stream agent = client.open(ofAgent, Optional.empty()).join();
            await().until(() -> newer.ended && !agent.events.isEmpty());
            assertThat(older.ended).isFalse();

            client.open(joinAgent("b"), Optional.empty()).join();
            await().until(() -> older.ended);
            given().get(joinAgent("c")).then().statusCode(503);
            assertThat(agent.ended).isFalse();

            // another namespace gets an equal share, and keeps it
            Stream foreign = client.open("/v1/namespaces/other/kv?watch=true", Optional.empty())
                    .join();
            given().get(joinAgent("d")).then().statusCode(503);
            assertThat(foreign.ended).isFalse();
            assertThat(agent.ended).isFalse();
        }
        await().until(() -> stats.watchers() == 0);
    }

    /** Returns the path of its stream. */
    private static String joinAgent(String memberId) {
        String group = "/v1/namespaces/default/groups/agents";
        String instance = UUID.randomUUID().toString();
        long incarnation = given().contentType("application/json")
                .body(Map.of("memberId", memberId, "address", "127.0.0.1:9", "heartbeat", "udp", "instance", instance))
                .post(group + "/members")
                .jsonPath()
                .getLong("incarnation");
        return group + "?watch=true&memberId=" + memberId + "&incarnation=" + incarnation + "&instance=" + instance;
    }

    /** Fails if the node leaves it to the client to close the connection. */
    private static String answerUntilClosed(String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), RestAssured.port)) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    @Order(3)
    void aNodeThatShutsDownEndsItsStreamsAndTakesNothingOn() {
        try (EventClient client = new EventClient(RestAssured.port, 4)) {
            Stream stream = client.open("/v1/namespaces/default/groups/g?watch=true", Optional.empty())
                    .join();
            await().until(() -> stream.events.size() == 1);

            shutdown.fire(new ShutdownDelayInitiatedEvent());

            await().until(() -> stream.ended);
            assertThat(stats.watchers()).isZero();
            given().get("/v1/groups")
                    .then()
                    .statusCode(503)
                    .contentType(Problems.MEDIA_TYPE)
                    .header("Retry-After", "1")
                    .body("type", equalTo("urn:groupmembership:problem:shutting-down"));
            given().get("/q/health/live").then().statusCode(200);
        }
    }
}
