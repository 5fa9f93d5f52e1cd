package io.groupmembership.e2e.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.client.KeyValues;
import io.groupmembership.client.NotLeaderException;
import io.groupmembership.client.RefusedException;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.events.EventStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The library for keys, leaders' writes and streams of keys, on three processes. */
@ExtendWith(StartedResources.class)
@Tag("long")
class KeyLibraryIT {
    private static final byte[] ONE = "one".getBytes(UTF_8);

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory, "-Dgm.snapshot-entries=50").startAll();
    }

    private static KeyValues keys(Stream<String> nodeIds) {
        return KeyValues.ofNodes(nodeIds.map(cluster::url).toList(), "default").withTimeout(Nodes.TIMEOUT);
    }

    private static KeyValues keys() {
        return keys(cluster.nodeIds().stream());
    }

    @Test
    void theLibraryReadsWritesAndLists() throws Exception {
        KeyValues keys = keys();
        assertThat(keys.get("lib/a")).isEmpty();
        long first = keys.compareAndSet("lib/a", KeyValues.ABSENT, ONE).orElseThrow();
        assertThat(keys.compareAndSet("lib/a", KeyValues.ABSENT, ONE)).isEmpty();
        long second = keys.compareAndSet("lib/a", first, ONE).orElseThrow();
        assertThat(keys.compareAndDelete("lib/a", first)).isFalse();
        assertThat(keys.get("lib/a")).contains(new KeyValues.Entry("lib/a", ONE, second));
        assertThat(keys.delete("lib/a")).isTrue();
        assertThat(keys.delete("lib/a")).isFalse();

        List<KeyValues.Entry> written = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            byte[] value = i == 0 ? ONE : new byte[Limits.VALUE_BYTES];
            written.add(new KeyValues.Entry("lib/" + i, value, keys.put("lib/" + i, value)));
        }
        assertThat(keys.list("lib/")).isEqualTo(written);
    }

    @Test
    void everyNodeRefusesTheWriteOfAFormerLeader() throws Exception {
        try (Listener site = new Listener()) {
            Group group = new Group(cluster, "jobs").withPolicy(Group.SLOW_HEARTBEATS);
            NodeApi api = cluster.apis().getFirst();
            long a = group.join(api, "a", site.address(), "tcp");
            long b = group.join(api, "b", site.address(), "tcp");
            keys(cluster.followers().stream()).ifLeader("jobs", a).put("jobs/owner", ONE);

            assertThat(api.delete(group.member("a")).status()).isEqualTo(200);

            for (String nodeId : cluster.nodeIds()) {
                KeyValues former = keys(Stream.of(nodeId)).ifLeader("jobs", a);
                assertThatThrownBy(() -> former.put("jobs/owner", new byte[0])).isInstanceOf(NotLeaderException.class);
                assertThatThrownBy(() -> former.delete("jobs/owner")).isInstanceOf(NotLeaderException.class);
            }
            assertThat(keys().get("jobs/owner").orElseThrow().text()).isEqualTo("one");
            assertThat(keys().ifLeader("jobs", b).delete("jobs/owner")).isTrue();
        }
    }

    @Test
    void aStreamResumesAtAnotherNodeAndStartsOverAtOneThatHasLoadedASnapshot() throws Exception {
        String dying = cluster.leader();
        String other = cluster.otherThan(dying);
        KeyValues keys = keys(Stream.of(dying, other));
        keys.put("watched/a", ONE);
        List<EventStream.Event<String>> first = events(dying, "", 3);
        String id = first.getLast().id();
        assertThat(first).extracting(EventStream.Event::type).containsExactly("reset", "put", "synced");

        cluster.kill(dying);
        keys.put("watched/b", ONE);
        keys.delete("watched/a");
        for (int i = 0; i < 120; i++) {
            keys.put("unwatched", ONE);
        }

        assertThat(events(other, id, 2)).extracting(EventStream.Event::type).containsExactly("put", "delete");
        cluster.restart(dying);
        // the second start is from a snapshot, whether or not the first has installed one
        assertThat(keys(Stream.of(dying)).get("watched/b")).isPresent();
        cluster.terminate(dying);
        cluster.exitStatus(dying);
        cluster.restart(dying);
        List<EventStream.Event<String>> resumed = events(dying, id, 3);
        assertThat(resumed).extracting(EventStream.Event::type).containsExactly("reset", "put", "synced");
        assertThat(resumed.get(1).data()).contains("watched/b");
    }

    @Test
    void aCallEndsAtItsLimitIfNoNodeAnswers() throws Exception {
        // the kernel accepts the connection, and nobody reads from it
        try (ServerSocket mute = new ServerSocket(0, 16, InetAddress.getLoopbackAddress())) {
            KeyValues keys = KeyValues.ofNodes(
                            List.of(URI.create("http://127.0.0.1:" + mute.getLocalPort())), "default")
                    .withTimeout(Duration.ofMillis(500));

            assertThatThrownBy(() -> keys.put("a", ONE))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(RefusedException.class)
                    .hasMessageContaining("the write may still take effect");
        }
    }

    private static List<EventStream.Event<String>> events(String nodeId, String lastId, int count) throws IOException {
        URLConnection connection = cluster.url(nodeId)
                .resolve("/v1/namespaces/default/kv?watch=true&prefix=watched/")
                .toURL()
                .openConnection();
        connection.setReadTimeout((int) Nodes.TIMEOUT.toMillis());
        connection.setRequestProperty("Last-Event-ID", lastId);
        try (InputStream body = connection.getInputStream()) {
            EventStream stream = new EventStream(body);
            List<EventStream.Event<String>> events = new ArrayList<>();
            while (events.size() < count) {
                Optional<EventStream.Event<String>> event =
                        stream.next((_, data) -> new String(data.readAllBytes(), UTF_8));
                events.add(event.orElseThrow());
            }
            return events;
        }
    }
}
