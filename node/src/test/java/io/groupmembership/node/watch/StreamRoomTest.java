package io.groupmembership.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.node.http.Quota;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamRoomTest {

    private final Quota heap = new Quota(30);
    private final StreamRoom room = new StreamRoom(100, heap, new WatchStats());
    private final List<String> disconnected = new ArrayList<>();

    private StreamRoom.Place place(String name, long bytes) {
        return new StreamRoom.Place(bytes, () -> disconnected.add(name));
    }

    @Test
    void anAgentEndsAsManyWatchersAsItsHeapNeeds() {
        List<StreamRoom.Place> watchers = List.of(place("a", 10), place("b", 10), place("c", 10));
        watchers.forEach(watcher -> room.take(watcher, false));

        room.take(place("agent", 15), true);

        assertThat(disconnected).containsExactly("c", "b");
        watchers.forEach(room::release);
        assertThat(heap.used()).isEqualTo(15);
    }

    @Test
    void anAgentThatHasLeftBeforeItsTurnTakesNothing() {
        StreamRoom.Place agent = place("agent", 15);
        room.release(agent);

        room.take(agent, true);

        assertThat(heap.used()).isZero();
    }
}
