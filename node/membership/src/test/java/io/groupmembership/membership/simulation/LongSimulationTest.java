package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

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
        assertNothingBreaks("lead", Plan::ofLead, LeadSimulationTest.QUICK_SEEDS, 700);
        assertNothingBreaks("commands", Plan::ofCommands, CommandSimulationTest.QUICK_SEEDS, 400);
        assertNothingBreaks("seats", Plan::ofSeats, SeatSimulationTest.QUICK_SEEDS, 200);
        assertNothingBreaks("shards", Plan::ofShards, ShardSimulationTest.QUICK_SEEDS, 200);
        assertNothingBreaks("agents", Plan::ofAgents, AgentSimulationTest.QUICK_SEEDS, 150);
        assertNothingBreaks("choices", Plan::ofChoices, ChoiceSimulationTest.QUICK_SEEDS, 300);
        assertNothingBreaks("outlast", Plan::ofOutlast, OutlastSimulationTest.QUICK_SEEDS, 300);
        assertNothingBreaks("liveness", Plan::ofLiveness, LivenessSimulationTest.QUICK_SEEDS, 300);
        assertNothingBreaks("idle", Plan::ofIdle, IdleSimulationTest.QUICK_SEEDS, 200);
    }

    private static void assertNothingBreaks(String kind, LongFunction<Plan> plans, long from, long count)
            throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks(kind, plans, from, count)).isGreaterThan(2 * count);
    }
}
