package io.groupmembership.membership.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.kv.KeyPosition;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.kv.KvEntry;
import io.groupmembership.membership.state.KeyWatchCursor.Event;
import io.groupmembership.membership.state.KeyWatchCursor.Selection;
import io.groupmembership.protocol.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A watcher that applies its events has the keys of the store. */
class KeyWatchCursorTest {
    private static final int ONE_EVENT = 1;
    private static final Selection ALL = new Selection("ns/", true);

    private final TestCluster cluster = TestCluster.withNodes(1);

    /** A client, with the cursor that its node keeps. */
    private final class Client {
        final Map<String, Long> versions = new TreeMap<>();
        final List<String> events = new ArrayList<>();
        KeyWatchCursor cursor;
        Optional<KeyPosition> lastId = Optional.empty();

        Client(Selection selection) {
            cursor = new KeyWatchCursor(selection, KeyPosition.NONE);
        }

        boolean step(int bytes) {
            KeyWatchCursor.Step step = cursor.step(cluster.state(), bytes);
            step.events().forEach(this::take);
            cursor = step.next();
            return step.more();
        }

        private void take(Event event) {
            switch (event) {
                case Event.Reset() -> {
                    events.add("reset");
                    versions.clear();
                    lastId = Optional.empty();
                }
                case Event.Synced(KeyPosition position) -> {
                    events.add("synced");
                    lastId = Optional.of(position);
                }
                case Event.Changed(String key, Optional<KvEntry> entry, Optional<KeyPosition> position) -> {
                    events.add((entry.isPresent() ? "put " : "delete ") + key);
                    if (entry.isPresent()) {
                        assertThat(entry.get().version()).isGreaterThan(versions.getOrDefault(key, 0L));
                        versions.put(key, entry.get().version());
                    } else {
                        assertThat(versions.remove(key)).isNotNull();
                    }
                    lastId = position.isPresent() ? position : lastId;
                }
            }
        }

        Client catchUp() {
            boolean more = true;
            while (more) {
                more = step(1_000);
            }
            return this;
        }

        void reconnect() {
            cursor = new KeyWatchCursor(
                    cursor.selection(),
                    lastId.map(KeyPosition::id).flatMap(KeyPosition::parse).orElse(KeyPosition.NONE));
        }

        void assertUpToDate() {
            Map<String, Long> stored = new TreeMap<>();
            cluster.state().store().all().forEach((key, entry) -> {
                if (cursor.selection().includes(key)) {
                    stored.put(key, entry.version());
                }
            });
            assertThat(versions).isEqualTo(stored);
        }
    }

    private static Command put(String key) {
        return new Command.KvPut(key, new byte[1], new KvCondition.Always());
    }

    private static Command delete(String key) {
        return new Command.KvDelete(key, new KvCondition.Always());
    }

    private void inOneEntry(Command... commands) {
        cluster.apply(Stream.of(commands)
                .map(command -> new CommandRequest(Optional.empty(), command))
                .toArray(CommandRequest[]::new));
    }

    @Test
    void aWatcherOfOneKeyGetsItsValueAndThenEachChange() {
        inOneEntry(put("ns/a"), put("ns/a/b"));
        Client client = new Client(new Selection("ns/a", false)).catchUp();

        inOneEntry(put("ns/a"), put("ns/ab"), delete("ns/a"), delete("ns/a"), put("ns/a"));

        assertThat(client.catchUp().events)
                .containsExactly("reset", "put ns/a", "synced", "put ns/a", "delete ns/a", "put ns/a");
    }

    @Test
    void aWatcherResumesInTheMiddleOfAnEntry() {
        Client client = new Client(ALL).catchUp();
        inOneEntry(put("ns/a"), put("ns/b"), put("ns/c"));

        client.step(ONE_EVENT);
        client.reconnect();

        assertThat(client.catchUp().events).containsExactly("reset", "synced", "put ns/a", "put ns/b", "put ns/c");
    }

    @Test
    void keysThatChangeDuringTheListAreUpToDateAtItsEnd() {
        inOneEntry(put("ns/b"), put("ns/c"), put("ns/d"));
        Client client = new Client(ALL);
        client.step(ONE_EVENT);

        inOneEntry(put("ns/a"), delete("ns/b"), delete("ns/c"), put("ns/d"));

        assertThat(client.catchUp().events)
                .containsExactly("reset", "put ns/b", "put ns/a", "delete ns/b", "put ns/d", "synced");
    }

    @Test
    void theHistoryIsBoundedInChangesAndInBytes() {
        Client client = new Client(ALL).catchUp();
        inOneEntry(Stream.generate(() -> put("other/a"))
                .limit(KeyHistory.MAX_CHANGES)
                .toArray(Command[]::new));
        assertThat(client.catchUp().events).containsOnlyOnce("reset");

        inOneEntry(Stream.generate(() -> put("other/a"))
                .limit(KeyHistory.MAX_CHANGES + 1)
                .toArray(Command[]::new));
        assertThat(client.catchUp().events).filteredOn("reset"::equals).hasSize(2);

        for (long bytes = 0; bytes < KeyHistory.MAX_BYTES; bytes += Limits.VALUE_BYTES) {
            cluster.apply(new Command.KvPut("other/a", new byte[Limits.VALUE_BYTES], new KvCondition.Always()));
        }
        assertThat(client.catchUp().events).filteredOn("reset"::equals).hasSize(3);
    }

    @Test
    void aPositionOfAnotherClusterStartsOver() {
        Client client = new Client(ALL);
        client.cursor = new KeyWatchCursor(ALL, KeyPosition.endOf(1_000));

        assertThat(client.catchUp().events).containsExactly("reset", "synced");
    }

    @Test
    void randomWritesReconnectionsSnapshotsAndRecoveriesLeaveNoWatcherBehind() {
        SplittableRandom random = new SplittableRandom(1);
        List<Client> clients = List.of(
                new Client(ALL), new Client(new Selection("ns/k1", true)), new Client(new Selection("ns/k1", false)));
        for (int turn = 0; turn < 20_000; turn++) {
            Client client = clients.get(random.nextInt(clients.size()));
            int dice = random.nextInt(200);
            if (dice < 30) {
                inOneEntry(write(random), write(random));
            } else if (dice < 190) {
                if (!client.step(1 + random.nextInt(400))) {
                    client.assertUpToDate();
                }
            } else if (dice < 198) {
                client.reconnect();
            } else if (dice < 199) {
                cluster.restart();
            } else {
                inOneEntry(
                        write(random),
                        new Command.Recover(cluster.state().recoveryEpoch() + 1, 0, true),
                        write(random));
            }
        }
        clients.forEach(client -> client.catchUp().assertUpToDate());
    }

    private static Command write(SplittableRandom random) {
        String key = (random.nextInt(5) == 0 ? "other/k" : "ns/k") + random.nextInt(14);
        return random.nextInt(3) == 0 ? delete(key) : put(key);
    }
}
