package io.groupmembership.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.node.http.memory.Quota;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamLimiterTest {

    private final Quota heap = new Quota(30);
    private final StreamLimiter room = new StreamLimiter(100, heap, new WatchStats());
    private final List<String> disconnected = new ArrayList<>();

    private StreamLimiter.Permit place(String name, long bytes) {
        return new StreamLimiter.Permit(bytes, () -> disconnected.add(name));
    }

    @Test
    void anAgentEndsAsManyWatchersAsItsHeapNeeds() {
        List<StreamLimiter.Permit> watchers = List.of(place("a", 10), place("b", 10), place("c", 10));
        watchers.forEach(watcher -> room.acquire(watcher, false));

        room.acquire(place("agent", 15), true);

        assertThat(disconnected).containsExactly("c", "b");
        watchers.forEach(room::release);
        assertThat(heap.used()).isEqualTo(15);
    }

    @Test
    void anAgentThatHasLeftBeforeItsTurnTakesNothing() {
        StreamLimiter.Permit agent = place("agent", 15);
        room.release(agent);

        room.acquire(agent, true);

        assertThat(heap.used()).isZero();
    }
}
