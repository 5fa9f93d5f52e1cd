package io.groupmembership.node.watch;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.node.api.InMemoryNode;
import io.groupmembership.node.api.InMemoryReplica;
import io.groupmembership.node.api.InMemoryReplica.Mood;
import io.groupmembership.node.watch.EventClient.Stream;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The streams of a node that loses its majority. */
@Tag("slow")
@QuarkusTest
@TestProfile(InMemoryNode.class)
class MinorityApiTest {
    private static final String GROUP = "/v1/namespaces/default/groups/minority";
    private static final String KEY = "/v1/namespaces/default/kv/minority";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Inject
    InMemoryReplica replica;

    @AfterEach
    void regainTheMajority() {
        replica.setMood(Mood.WORKING);
    }

    @Test
    void onlyStaleStreamsAreServedUntilTheMajorityIsBack() throws IOException {
        try (EventClient client = new EventClient(RestAssured.port, 8);
                Socket ofGroup = request(GROUP + "?watch=true")) {
            Stream ofAll = client.open("/v1/watch", Optional.empty()).join();
            Stream ofKey = client.open(KEY + "?watch=true", Optional.empty()).join();
            Stream staleKey = client.open(KEY + "?watch=true&consistency=stale", Optional.empty())
                    .join();
            Stream stale = client.open(GROUP + "?watch=true&consistency=stale", Optional.empty())
                    .join();
            assertThat(ofGroup.getInputStream().readNBytes(12))
                    .asString(StandardCharsets.US_ASCII)
                    .isEqualTo("HTTP/1.1 200");

            replica.setMood(Mood.NO_MAJORITY);

            assertThat(untilClosed(ofGroup)).as("a complete response").endsWith("\r\n0\r\n\r\n");
            await().atMost(TIMEOUT).until(() -> ofAll.ended && ofKey.ended);
            given().get(KEY + "?watch=true").then().statusCode(503);
            try (Socket late = request("/v1/watch")) {
                assertThat(untilClosed(late)).startsWith("HTTP/1.1 503").contains("no contact with a majority");
            }
            client.open("/v1/watch?consistency=stale", Optional.empty()).join();

            replica.setMood(Mood.WORKING);
            given().contentType("application/json")
                    .body("{\"memberId\":\"a\",\"address\":\"127.0.0.1:9\",\"heartbeat\":\"tcp\"}")
                    .post(GROUP + "/members")
                    .then()
                    .statusCode(201);

            await().atMost(TIMEOUT).until(() -> stale.types().contains("view"));
            given().body("v").put(KEY).then().statusCode(201);
            await().atMost(TIMEOUT).until(() -> staleKey.types().contains("put"));
            client.open("/v1/watch", Optional.empty()).join();
        }
    }

    private static Socket request(String path) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), RestAssured.port);
        socket.setSoTimeout(10_000);
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: test\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    /** Fails if the node leaves the connection open. */
    private static String untilClosed(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
