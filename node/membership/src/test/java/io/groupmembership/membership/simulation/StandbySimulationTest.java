package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A standby with a check of its own gets the lead only while it is fit, on a machine and in a pod. */
class StandbySimulationTest {
    private static final int SEEDS = 60;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("standbys", Plan::ofStandbys, 0, SEEDS))
                .isGreaterThan(3L * SEEDS);
    }
}
