package io.groupmembership.membership.simulation;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import static org.assertj.core.api.Assertions.assertThat;
/** The shipped agent keeps all properties with pods, seats, checks, commands and shards in one group. */
class AgentSimulationTest {
    private static final int SEEDS = 200;

    @Test
    void nothingBreaks() throws InterruptedException {
        Seeds.Tally tally = Seeds.run(0, SEEDS, Duration.ofHours(1), List.of(Plan::ofAgents));

        assertThat(tally.violations())
                .as("./gm simulate --only agents --seed tells the story of one")
                .extracting(bad -> bad.plan().seed() + ": " + bad.violation().orElseThrow())
                .isEmpty();
        assertThat(tally.handovers()).isGreaterThan(20L * SEEDS);
    }
}
