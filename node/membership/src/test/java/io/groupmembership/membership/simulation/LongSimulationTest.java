package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Continues with the seeds after those of the quick tests. */
@Tag("long")
class LongSimulationTest {
    @Test
    void nothingBreaksInFourThousandFiveHundredSeeds() throws InterruptedException {
        SimulationTest.assertNothingBreaks(500, 4_500);
    }

    @Test
    void nothingBreaksWithAgents() throws InterruptedException {
        assertNothingBreaks(Plan::ofLead, LeadSimulationTest.QUICK_SEEDS, 700);
        assertNothingBreaks(Plan::ofCommands, CommandSimulationTest.QUICK_SEEDS, 400);
        assertNothingBreaks(Plan::ofSeats, SeatSimulationTest.QUICK_SEEDS, 200);
        assertNothingBreaks(Plan::ofShards, ShardSimulationTest.QUICK_SEEDS, 200);
        assertNothingBreaks(Plan::ofAgents, AgentSimulationTest.QUICK_SEEDS, 150);
        assertNothingBreaks(Plan::ofChoices, ChoiceSimulationTest.QUICK_SEEDS, 300);
    }

    private static void assertNothingBreaks(LongFunction<Plan> kind, long from, long count)
            throws InterruptedException {
        Seeds.Tally tally = Seeds.run(from, count, Duration.ofHours(1), List.of(kind));
        assertThat(tally.handovers()).isGreaterThan(2 * count);
        assertThat(tally.violations())
                .extracting(bad -> bad.plan().seed() + ": " + bad.violation().orElseThrow())
                .isEmpty();
    }
}
