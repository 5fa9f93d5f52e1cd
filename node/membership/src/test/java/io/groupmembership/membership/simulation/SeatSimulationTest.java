package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members with three seats are fenced before they are removed, are not harmed needlessly, and are replaced in time. */
class SeatSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 100;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("seats", Plan::ofSeats, 0, QUICK_SEEDS))
                .isGreaterThan(2L * QUICK_SEEDS);
    }

    /** All nodes stall every two seconds, and a proposal that was repeated once a second always got lost. */
    @ParameterizedTest
    @ValueSource(longs = {31_063, 40_900})
    void aLeaderThatKeepsStallingStillRemovesTheDead(long seed) {
        assertThat(Simulation.run(Plan.ofSeats(seed), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    /** The outage spoils two rounds, and another member is heard just before it and just after it. */
    @ParameterizedTest
    @ValueSource(longs = {90_399, 138_288, 193_880})
    void anOutageOfTwoRoundsRemovesNobody(long seed) {
        assertThat(Simulation.run(Plan.ofSeats(seed), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    /** The machine of the successor's node was lost 35 s before the leader, and no view has shown that since. */
    @Test
    void aSuccessorWhoseStreamDiedEarlierNeedsTwoMoreIntervalsAtMost() {
        assertThat(Simulation.run(Plan.ofSeats(34_857), Parts.PRODUCTION).violation())
                .isEmpty();
    }
}
