package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** People and priorities move the lead, and all properties still hold. */
@Tag("slow")
class ChoiceSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 100;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("choices", Plan::ofChoices, 0, QUICK_SEEDS))
                .isGreaterThan(4L * QUICK_SEEDS);
    }

    /** Its node is out of the configuration, and keeps repeating a state in which the member is still there. */
    @Test
    void aFencedAgentLeavesANodeThatIsCutOff() {
        assertThat(Simulation.run(Plan.ofChoices(1_118), Parts.PRODUCTION).violation())
                .isEmpty();
    }
}
