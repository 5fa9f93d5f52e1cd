package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shipped agent keeps all properties with pods, seats, checks, commands and shards in one group. */
@Tag("slow")
class AgentSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 50;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("agents", Plan::ofAgents, 0, QUICK_SEEDS))
                .isGreaterThan(20L * QUICK_SEEDS);
    }

    @Test
    void aLaggingNodeAppliesTheJoinBeforeItOpensTheStream() {
        assertThat(Simulation.run(Plan.ofAgents(2_527), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    @Test
    void anAgentLeavesANodeThatIsOutOfTheConfiguration() {
        assertThat(Simulation.run(Plan.ofAgents(2_196), Parts.PRODUCTION).violation())
                .isEmpty();
    }
}
