package io.groupmembership.node.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SlowdownTest {
    private final Slowdown slowdown = new Slowdown(0);
    private long nowNanos;

    @Test
    void aStarvedNodeWaitsLongerUpToALimitAndOnlyWhileThatLasts() {
        assertThat(factors(100, 300)).containsExactly(1, 2, 4);
        assertThat(factors(30, 1_000)).containsExactly(4);
        assertThat(factors(130, 100)).containsExactly(4, 1);
    }

    @Test
    void aPauseChangesNothing() {
        assertThat(factors(1, 15_000)).containsExactly(1);
        assertThat(factors(100, 110)).containsExactly(1);
    }

    private List<Integer> factors(int wakeUps, long millisApart) {
        return Stream.generate(() -> {
                    nowNanos += TimeUnit.MILLISECONDS.toNanos(millisApart);
                    return slowdown.woke(nowNanos);
                })
                .limit(wakeUps)
                .distinct()
                .toList();
    }
}
