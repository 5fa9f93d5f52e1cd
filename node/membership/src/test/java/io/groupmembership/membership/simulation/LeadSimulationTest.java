package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Applications never see two leaders, their tokens grow, and one of them leads in time. */
class LeadSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 300;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("lead", Plan::ofLead, 0, QUICK_SEEDS))
                .isGreaterThan(3L * QUICK_SEEDS);
    }

    @Test
    void theSameSeedIsTheSameRun() {
        for (long seed = 0; seed < 20; seed++) {
            assertThat(Simulation.run(Plan.ofLead(seed), Parts.PRODUCTION))
                    .isEqualTo(Simulation.run(Plan.ofLead(seed), Parts.PRODUCTION));
        }
    }

    static Stream<String> violations(LongFunction<Plan> plans, int seeds, Parts parts) {
        return Plan.seeds(0, seeds)
                .mapToObj(seed ->
                        Simulation.run(plans.apply(seed), parts).violation().map(what -> what + ", run " + seed))
                .flatMap(Optional::stream);
    }
}
