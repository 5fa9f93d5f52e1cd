package io.groupmembership.node.api;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.Limits;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What all clients hold together is bounded. What does not fit is refused at once, and members can still leave. */
@Tag("slow")
@QuarkusTest
@TestProfile(InMemoryNode.class)
class MemoryApiTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final GroupKey key = new GroupKey("default", "memory-" + UUID.randomUUID());
    private final String group = "/v1/namespaces/default/groups/" + key.name();
    private final List<Socket> sockets = new ArrayList<>();

    @Inject
    InMemoryReplica replica;

    @Inject
    HttpMemory memory;

    @AfterEach
    void allIsGivenBack() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        replica.beginAnew();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> memory.byName()
                        .forEach((use, quota) -> assertThat(quota.used())
                                .as(use)
                                // the idle connections of other tests
                                .isBetween(0L, use.matches("connections|sockets") ? quota.limit() / 8 : 0)));
    }

    @Test
    void bodiesThatDoNotFitAreRefusedBeforeTheyAreSent() throws IOException {
        String value = "PUT /v1/namespaces/default/kv/memory HTTP/1.1\nExpect: 100-continue\nContent-Length: ";

        fillWith(value + Limits.VALUE_BYTES, 100, 429, 40);
        fillWith(value + 16 * 1024, 100, 429, 300);

        aMemberHandsOverAndLeaves();
        for (String path : List.of("/evidence", "/members/a", "/members/a/shards")) {
            assertThat(
                            RawHttp.status(
                                    send(
                                            "POST " + group + path
                                                    + " HTTP/1.1\nContent-Type: application/json\nExpect: 100-continue\nContent-Length: 100000")))
                    .as(path)
                    .isEqualTo(100);
        }
    }

    @Test
    void aStreamThatDeclaresABodyTakesNoRoomForIt() throws IOException {
        assertThat(RawHttp.status(send("GET " + group + "?watch=true HTTP/1.1\nContent-Length: 1000000")))
                .isEqualTo(200);

        assertThat(memory.bodies().used()).isZero();
    }

    @Test
    void aBodyWithoutALengthTakesRoomAsItGrows() throws IOException {
        fillWith("PUT " + group + "/policy HTTP/1.1\nExpect: 100-continue\nContent-Length: 1000000", 100, 429, 20);

        Socket chunked = send("PUT " + group + "/policy HTTP/1.1\nTransfer-Encoding: chunked");
        chunked.getOutputStream().write(("100000\r\n" + " ".repeat(0x100000)).getBytes(StandardCharsets.US_ASCII));

        assertThat(RawHttp.status(chunked)).isEqualTo(429);
    }

    @Test
    void readersThatHaveStalledMakeRoomForOtherLargeAnswers() throws IOException {
        // more than a socket takes
        join(2_000, Map.of("note", "x".repeat(4_000)));
        String targets = group + "/prometheus";

        // stalled ones are closed only on demand, so the first refusal always comes
        fillWith("GET " + targets + " HTTP/1.1", 200, 429, 15);

        aMemberHandsOverAndLeaves();
        await().atMost(TIMEOUT).until(() -> given().get(targets).statusCode() == 200);
    }

    @Test
    void slowReadersOfOneViewShareIt() throws IOException {
        join(2_000, Map.of("note", "x".repeat(4_000)));

        for (int i = 0; i < 30; i++) {
            assertThat(RawHttp.status(send("GET " + group + " HTTP/1.1"))).isEqualTo(200);
        }

        assertThat(memory.answers().used()).isBetween(8_000_000L, 10_000_000L);
    }

    @Test
    void aLargeValueIsSentWholeByBothWaysAndNotKept() throws IOException {
        String value = "0123456789".repeat(50_000);
        replica.submitTogether(List.of(
                new Command.KvPut("default/large", value.getBytes(StandardCharsets.UTF_8), new KvCondition.Always())));
        String request = " /v1/namespaces/default/kv/large HTTP/1.1";

        for (String accept : List.of("*/*", "text/plain, */*")) {
            assertThat(RawHttp.exchange(RestAssured.port, "GET" + request + "\nAccept: " + accept))
                    .contains("application/octet-stream")
                    .endsWith("\r\n\r\n" + value);
        }
        assertThat(RawHttp.exchange(RestAssured.port, "HEAD" + request))
                .startsWith("HTTP/1.1 200")
                .endsWith("\r\n\r\n");
        assertThat(RawHttp.status(send("GET" + request + "\nContent-Length: 5000000")))
                .isEqualTo(413);
    }

    @Test
    void streamsLeaveRoomForRequests() throws IOException {
        fillWith("GET " + group + "?watch=true HTTP/1.1" + ("\na: " + "b".repeat(150)).repeat(100), 200, 503, 1_100);

        aMemberHandsOverAndLeaves();
    }

    @Test
    void connectionsWhoseHeadsNeverEndMakeRoom() throws IOException {
        byte[] head = ("GET /v1/groups HTTP/1.1\r\nX: " + "x".repeat(1_900)).getBytes(StandardCharsets.US_ASCII);
        Socket first = connect(head);
        first.setSoTimeout(1);

        await().atMost(TIMEOUT).pollInSameThread().until(() -> {
            for (int i = 0; i < 100; i++) {
                connect(head);
            }
            return isClosed(first);
        });

        assertThat(memory.connections().used())
                .isLessThanOrEqualTo(memory.connections().limit());
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> RawHttp.status(send("GET /v1/groups HTTP/1.1")) == 200);
    }

    @Test
    void aFewRequestsMayBePipelinedButNotEndlesslyMany() throws IOException {
        String request = "GET /v1/raft HTTP/1.1\r\nHost: test\r\n\r\n";
        String last = request.replace("\r\n\r\n", "\r\nConnection: close\r\n\r\n");
        Socket few = connect((request.repeat(15) + last).getBytes(StandardCharsets.US_ASCII));
        assertThat(new String(few.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("HTTP/1.1 200", -1))
                .hasSize(17);

        Socket stream = send("GET " + group + "?watch=true HTTP/1.1");
        assertThat(RawHttp.status(stream)).isEqualTo(200);
        stream.getOutputStream().write(request.repeat(100).getBytes(StandardCharsets.US_ASCII));

        await().atMost(TIMEOUT).until(() -> memory.streams().used() == 0);
    }

    /** Sends a request on new connections until it is refused, which must be before the last one. */
    private void fillWith(String head, int accepted, int refused, int most) throws IOException {
        int status = accepted;
        for (int i = 0; i < most && status == accepted; i++) {
            status = RawHttp.status(send(head));
        }
        assertThat(status).isEqualTo(refused);
    }

    private void aMemberHandsOverAndLeaves() {
        join(1, Map.of());
        String member = group + "/members/of-1-0";
        given().contentType("application/json")
                .body("{\"drained\":true}")
                .post(member)
                .then()
                .statusCode(200);
        given().delete(member).then().statusCode(200);
    }

    private void join(int members, Map<String, String> metadata) {
        replica.submitTogether(List.of(new Command.Join(
                key,
                IntStream.range(0, members)
                        .mapToObj(i -> MemberSpec.of(
                                "of-" + members + "-" + i, "h:1", HeartbeatMode.TCP, "h:1", Optional.empty(), metadata))
                        .map(spec -> new Command.Joiner(spec, OptionalLong.empty()))
                        .toList())));
    }

    private Socket send(String head) throws IOException {
        sockets.add(RawHttp.send(RestAssured.port, head));
        return sockets.getLast();
    }

    private Socket connect(byte[] bytes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), RestAssured.port);
        sockets.add(socket);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.getOutputStream().write(bytes);
        return socket;
    }

    private static boolean isClosed(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }
}
