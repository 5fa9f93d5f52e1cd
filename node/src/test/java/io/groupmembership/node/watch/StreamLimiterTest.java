package io.groupmembership.node.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.node.http.memory.Quota;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.request.Requester;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamLimiterTest {

    private final Quota heap = new Quota(30);
    private final StreamLimiter room = new StreamLimiter(100, heap, new WatchStats());
    private final List<String> disconnected = new ArrayList<>();

    private StreamLimiter.Permit place(String name, long bytes) {
        return place("a", name, bytes);
    }

    private StreamLimiter.Permit place(String namespace, String name, long bytes) {
        return new StreamLimiter.Permit(
                new StreamLimiter.Holder(namespace, name.startsWith("agent")), bytes, () -> disconnected.add(name));
    }

    @Test
    void anAgentEndsAsManyWatchersAsItsHeapNeeds() {
        List<StreamLimiter.Permit> watchers = List.of(place("a", 10), place("b", 10), place("c", 10));
        watchers.forEach(watcher -> room.acquire(watcher));

        room.acquire(place("agent", 15));

        assertThat(disconnected).containsExactly("c", "b");
        watchers.forEach(room::release);
        assertThat(heap.used()).isEqualTo(15);
    }

    @Test
    void anAgentThatHasLeftBeforeItsTurnTakesNothing() {
        StreamLimiter.Permit agent = place("agent", 15);
        room.release(agent);

        room.acquire(agent);

        assertThat(heap.used()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNamespaceWithTheMostGivesWayUntilTheSharesAreEqual(boolean isLimitedByCount) {
        StreamLimiter limiter = isLimitedByCount ? new StreamLimiter(5, new Quota(1_000), new WatchStats()) : room;
        List.of("agent-1", "old", "agent-2", "agent-3", "agent-4")
                .forEach(name -> limiter.acquire(place("b", name, 6)));

        limiter.acquire(place("a", "first", 6));
        limiter.acquire(place("a", "second", 6));

        assertThat(disconnected).containsExactly("old", "agent-4");
        assertThatThrownBy(() -> limiter.acquire(place("a", "third", 6)))
                .hasMessageContaining("2 of its 5 streams for namespace a")
                .hasMessageNotContaining("namespace b");
        assertThatThrownBy(() -> limiter.acquire(place("b", "agent-5", 6)))
                .hasMessageContaining("3 of its 5 streams for namespace b");
        assertThat(disconnected).hasSize(2);
        assertThat(limiter.countsByNamespace()).isEqualTo(Map.of("a", 2L, "b", 3L));
        assertThat(limiter.percentUsed()).isEqualTo(100);
    }

    @Test
    void theOperatorGetsAndKeepsItsPlaceBesideOtherWatchersOfAllGroups() {
        List.of("leak-1", "leak-2", "leak-3").forEach(name -> room.acquire(place(Requester.CLUSTER, name, 10)));

        room.acquire(place(StreamLimiter.OPERATOR, "operator", 10));
        room.acquire(place("a", "agent-1", 10));

        assertThatThrownBy(() -> room.acquire(place("b", "agent-2", 10))).isInstanceOf(ProblemException.class);
        assertThat(disconnected).containsExactly("leak-1", "leak-2");
    }
}
