package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The guarantees hold with several commands in an entry, slow links, five nodes, and policies that change around restores. */
class MixedSimulationTest {
    static final int SEEDS = 100;

    @Test
    void nothingBreaksInAHundredSeeds() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("mixed", Plan::ofMixed, 0, SEEDS))
                .isGreaterThan(3L * SEEDS);
    }
}
