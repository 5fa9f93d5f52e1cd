package io.groupmembership.node.api.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.node.http.request.Requester;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairSchedulerTest {
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final AtomicLong nowNanos = new AtomicLong();
    private final FairScheduler scheduler = new FairScheduler(thread::add, nowNanos::get);
    private final List<String> done = new ArrayList<>();

    private CompletableFuture<Boolean> submit(String namespace, long nanos) {
        return scheduler.submit(new Requester(namespace, () -> true), () -> {
            nowNanos.addAndGet(nanos);
            return done.add(namespace);
        });
    }

    private void submitMany(int count, String namespace, long nanos) {
        for (int i = 0; i < count; i++) {
            var _ = submit(namespace, nanos);
        }
    }

    private void run(int turns) {
        IntStream.range(0, turns).forEach(_ -> thread.remove().run());
    }

    @Test
    void namespacesGetEqualTimeAndNotEqualTurns() {
        submitMany(100, "b", 30);
        run(50);
        done.clear();

        submitMany(7, "a", 10);
        run(9);

        assertThat(String.join("", done)).isEqualTo("aaaabaaab");
    }

    @Test
    void workForAClientThatHasGoneIsDropped() {
        CompletableFuture<Boolean> result = scheduler.submit(new Requester("b", () -> false), () -> done.add("b"));

        run(1);

        assertThat(done).isEmpty();
        assertThat(result).isCompletedExceptionally();
    }

    @Test
    void aFullQueueRefusesOnlyItsOwnNamespace() {
        submitMany(FairScheduler.MAX_WAITING_PER_NAMESPACE, "b", 1);

        assertThat(submit("b", 1)).isCompletedExceptionally();
        assertThat(submit("a", 1)).isNotDone();
    }
}
