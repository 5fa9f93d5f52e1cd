package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** While faults last, an able member does the work, and nothing stops work without need. */
@Tag("slow")
class LivenessSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 20;

    @ParameterizedTest
    @CsvSource(textBlock = """
            229, after a failed stop command, the time begins when the agent's other commands have ended
            1094, a new member that never gets a stream gets no shards
            1338, a disconnected owner does not look connected when another of its shards stops
            2753, a pod whose application has restarted loses the lead although it reaches no node
            2792, a drained agent that keeps its stream notices a fault only when its promises have expired
            50910, a restarted agent is not taken for its lost predecessor
            53373, a free shard gets the room that was kept for a recalled one
            54927, the end of a container is reported although a node is down
            55053, the time begins again when a node gets its members back late
            100773, an agent that is evicted before its first heartbeat joins again at once
            101004, a late request of an application does not hide its end
            104604, a shorter interval does not make a silent member available
            121791, a disconnected sidecar waits out its last promise
            543642, an agent needs seconds to notice a silent stream even with short intervals
            """)
    void aSeedThatOnceFailedPasses(long seed, String what) {
        assertThat(Simulation.run(Plan.ofLiveness(seed), Parts.PRODUCTION).violation())
                .as(what)
                .isEmpty();
    }

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("liveness", Plan::ofLiveness, 0, QUICK_SEEDS))
                .isGreaterThan(3L * QUICK_SEEDS);
    }
}
