package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A command that runs only on the leader is gone before the next one starts, and views follow the agents' checks. */
class CommandSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 100;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("commands", Plan::ofCommands, 0, QUICK_SEEDS))
                .isGreaterThan(3L * QUICK_SEEDS);
    }
}
