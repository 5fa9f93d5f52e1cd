package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** While faults last, an able member does the work, and nothing stops work without need. */
class LivenessSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 20;

    @Test
    void aNewMemberThatNeverGetsAStreamGetsNoShards() {
        assertThat(Simulation.run(Plan.ofLiveness(1_094), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void aPodWhoseApplicationHasRestartedLosesTheLeadAlthoughItReachesNoNode() {
        assertThat(Simulation.run(Plan.ofLiveness(2_753), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void aRestartedAgentIsNotTakenForItsLostPredecessor() {
        assertThat(Simulation.run(Plan.ofLiveness(50_910), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void aFreeShardGetsTheRoomThatWasKeptForARecalledOne() {
        assertThat(Simulation.run(Plan.ofLiveness(53_373), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void theEndOfAContainerIsReportedAlthoughANodeIsDown() {
        assertThat(Simulation.run(Plan.ofLiveness(54_927), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void theTimeBeginsAgainWhenANodeGetsItsMembersBackLate() {
        assertThat(Simulation.run(Plan.ofLiveness(55_053), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(Seeds.assertNothingBreaks("liveness", Plan::ofLiveness, 0, QUICK_SEEDS))
                .isGreaterThan(3L * QUICK_SEEDS);
    }
}
