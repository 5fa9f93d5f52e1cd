package io.groupmembership.node.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CpuStarvationTest {
    private long waitedNanos;
    private long commitIndex;
    private final CpuStarvation slowdown = new CpuStarvation(() -> waitedNanos, 0);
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

    @Test
    void busyNeighboursCountOnlyWhileNothingIsCommitted() {
        assertThat(factorAfter(15, 3, false)).as("the start").isEqualTo(1);
        assertThat(factorAfter(20, 3, true)).isEqualTo(1);
        assertThat(factorAfter(3, 3, false)).as("two elections").isEqualTo(1);
        assertThat(factorAfter(2, 3, false)).isEqualTo(4);
        assertThat(factorAfter(14, 3, true)).isEqualTo(1);
    }

    @Test
    void aNodeThatIsOnlyCutOffKeepsItsTimeouts() {
        assertThat(factorAfter(60, 0, false)).isEqualTo(1);
    }

    /** The watchdog itself is always on time. */
    private int factorAfter(int seconds, int waitingThreads, boolean commits) {
        for (int i = 0; i < 10 * seconds; i++) {
            factors(1, 100);
            waitedNanos += waitingThreads * TimeUnit.MILLISECONDS.toNanos(100);
            commitIndex += commits ? 1 : 0;
            slowdown.onCommitIndex(commitIndex, nowNanos);
        }
        return slowdown.onWakeUp(nowNanos);
    }

    private List<Integer> factors(int wakeUps, long millisApart) {
        return Stream.generate(() -> {
                    nowNanos += TimeUnit.MILLISECONDS.toNanos(millisApart);
                    return slowdown.onWakeUp(nowNanos);
                })
                .limit(wakeUps)
                .distinct()
                .toList();
    }
}
