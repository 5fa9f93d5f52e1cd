package io.groupmembership.node.watch;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.equalTo;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.node.api.InMemoryNode;
import io.groupmembership.node.api.InMemoryReplica;
import io.groupmembership.node.api.RawHttp;
import io.groupmembership.node.watch.EventClient.Stream;
import io.groupmembership.protocol.Limits;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The streams of keys. */
@Tag("slow")
@QuarkusTest
@TestProfile(InMemoryNode.class)
class KeyWatchApiTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String namespace = "n" + UUID.randomUUID();
    private final String keys = "/v1/namespaces/" + namespace + "/kv";

    @Inject
    InMemoryReplica replica;

    @Inject
    WatchStats stats;

    private EventClient client = new EventClient(0, 1);

    @BeforeEach
    void connect() {
        client.close();
        client = new EventClient(RestAssured.port, 10);
    }

    @AfterEach
    void everyWatcherIsForgotten() {
        client.close();
        await().atMost(TIMEOUT).until(() -> stats.watchers() == 0);
    }

    @Test
    void aWatcherOfAKeyGetsItsValueAndThenEachChange() {
        apply(put("a/b", "two\nlines"));
        Stream stream = watch("/a/b?watch=true");

        apply(put("a/bc", "another key"));
        apply(put("a/b", "\0"));
        apply(delete("a/b"));

        awaitEvents(stream, "reset", "put", "synced", "put", "delete");
        assertThat(stream.events.get(1).data()).contains("\"key\":\"a/b\"", "\"value\":\"two\\nlines\"");
        assertThat(stream.events.get(3).data()).contains("\"valueBase64\":\"AA==\"");
        assertThat(stream.events.get(4).data()).isEqualTo("{\"key\":\"a/b\"}");
        assertThat(stream.ids()).extracting(String::isEmpty).containsExactly(true, true, false, false, false);
    }

    @Test
    void theSlashesOfAKeyMayBeEncoded() {
        Stream stream = watch("/a%2Fb?watch=true");

        apply(put("a/b", ""));

        awaitEvents(stream, "reset", "synced", "put");
    }

    @Test
    void aWatcherOfAPrefixResumesAfterItsLastEvent() {
        Stream first = watch("?watch=true&prefix=a/");
        apply(put("a/1", ""));
        awaitEvents(first, "reset", "synced", "put");
        // now, because more events may arrive before the connection is closed
        Optional<String> lastId = Optional.of(first.ids().getLast());
        first.close();
        apply(put("b", ""));
        apply(delete("a/1"));
        apply(put("a/2", ""));

        Stream second = client.open(keys + "?watch=true&prefix=a/", lastId).join();

        awaitEvents(second, "delete", "put");
        Stream third = client.open(
                        keys + "?watch=true&prefix=a/", Optional.of(second.ids().getLast()))
                .join();
        apply(delete("a/2"));
        awaitEvents(third, "delete");
    }

    @Test
    void aWatcherGetsTheChangesThatComeWithoutEvents() {
        Stream stream = watch("/a?watch=true");

        replica.installSnapshotWith(List.of(put("a", "1")));

        awaitEvents(stream, "reset", "synced", "put");
    }

    @Test
    void aWatcherOfAQuietKeyIsNotResetByTheWritesOfOthers() {
        Stream quiet = watch("/quiet?watch=true");
        Stream busy = watch("/tick?watch=true");
        for (int round = 1; round <= 3; round++) {
            for (int i = 0; i < 16; i++) {
                apply(large("noise"));
            }
            apply(put("tick", ""));
            int events = 2 + round;
            await().atMost(TIMEOUT).until(() -> busy.events.size() == events);
        }

        apply(put("quiet", ""));

        awaitEvents(quiet, "reset", "synced", "put");
    }

    @Test
    void aSlowReaderStartsOverWithTheCurrentValues() {
        Stream stream = watch("?watch=true");
        stream.pause();
        for (int i = 0; i < 100; i++) {
            apply(large("a"));
        }
        apply(delete("a"));
        apply(put("b", "last"));

        stream.resume();

        // The node starts over as soon as it lacks a change. If the socket still has room, writes follow that reset.
        await().atMost(TIMEOUT).untilAsserted(() -> {
            List<String> types = stream.types();
            assertThat(types.lastIndexOf("reset")).isPositive().isLessThan(types.lastIndexOf("synced"));
            assertThat(keysKnownFrom(stream)).containsOnlyKeys("b").containsEntry("b", "last");
        });
        assertThat(stream.types()).hasSizeLessThan(100);
    }

    @Test
    void stuckWatchersOfOneKeyShareItsEventAndHoldUpNobody() throws IOException {
        int readers = 200;
        Stream healthy = watch("/small?watch=true");
        Stream ofTheSameKey = watch("/large?watch=true");
        List<Socket> stuck = new ArrayList<>();
        try {
            for (int i = 0; i < readers; i++) {
                stuck.add(RawHttp.send(RestAssured.port, "GET " + keys + "/large?watch=true HTTP/1.1"));
                assertThat(RawHttp.status(stuck.getLast())).isEqualTo(200);
            }

            // more than the sockets take
            for (int i = 1; i <= 8; i++) {
                apply(large("large"));
                int events = 2 + i;
                await().atMost(TIMEOUT).until(() -> ofTheSameKey.events.size() == events);
            }
            apply(put("small", ""));

            awaitEvents(healthy, "reset", "synced", "put");
            assertThat(stats.watchers()).as("nobody had to make room").isEqualTo(readers + 2);
        } finally {
            for (Socket socket : stuck) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/a?watch=yes, watch",
        "/a?watch=true&prefix=true, prefix",
        "/a?watch=true&incarnation=1, incarnation",
        "/a!?watch=true, key",
        "?watch=true&prefix=/a, prefix",
        "?watch=true&after=a, after",
        "?watch=true&consistency=x, consistency"
    })
    void anInvalidRequestIsRefused(String request, String field) {
        given().get(keys + request).then().statusCode(400).body("field", equalTo(field));
    }

    @Test
    void anInvalidIdIsRefusedAndWatchMayBeFalse() {
        given().header("Last-Event-ID", "1.x")
                .get(keys + "/a?watch=true")
                .then()
                .statusCode(400);
        apply(put("a", "v"));
        given().get(keys + "/a?watch=false").then().statusCode(200).body(equalTo("v"));
    }

    private Stream watch(String request) {
        Stream stream = client.open(keys + request, Optional.empty()).join();
        await().atMost(TIMEOUT).until(() -> stream.types().contains("synced"));
        return stream;
    }

    /** What a client has after these events. Values that are not text count as empty. */
    private static Map<String, String> keysKnownFrom(Stream stream) {
        Map<String, String> known = new HashMap<>();
        for (var event : List.copyOf(stream.events)) {
            JsonObject data = new JsonObject(event.data());
            switch (event.type()) {
                case "reset" -> known.clear();
                case "put" -> known.put(data.getString("key"), data.getString("value", ""));
                case "delete" -> known.remove(data.getString("key"));
                default -> assertThat(event.type()).isEqualTo("synced");
            }
        }
        return known;
    }

    private static void awaitEvents(Stream stream, String... types) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(stream.events)
                        .as("ended: %s, comments: %d", stream.ended, stream.comments)
                        .hasSizeGreaterThanOrEqualTo(types.length));
        assertThat(stream.types()).containsExactly(types);
    }

    private Command put(String key, String value) {
        return new Command.KvPut(
                namespace + "/" + key, value.getBytes(StandardCharsets.UTF_8), new KvCondition.Always());
    }

    private Command large(String key) {
        return new Command.KvPut(namespace + "/" + key, new byte[Limits.VALUE_BYTES], new KvCondition.Always());
    }

    private Command delete(String key) {
        return new Command.KvDelete(namespace + "/" + key, new KvCondition.Always());
    }

    private void apply(Command command) {
        replica.submit(new CommandRequest(Optional.empty(), command)).join();
    }
}
