package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The four properties hold under whatever the simulator thinks of. */
class SimulationTest {
    private static final Duration LONG = Duration.ofHours(1);

    @Test
    void nothingBreaksInFiveHundredSeeds() throws InterruptedException {
        assertNothingBreaks(0, 500);
    }

    static void assertNothingBreaks(long from, long count) throws InterruptedException {
        SeedRunner.Tally tally = SeedRunner.run(from, count, LONG, List.of(Plan::of));

        assertThat(tally.violations())
                .as("./gm simulate --seed tells the story of one")
                .extracting(bad ->
                        "seed " + bad.plan().seed() + ": " + bad.violation().orElseThrow())
                .isEmpty();
        assertThat(tally.removals()).as("crashes that were found").isGreaterThan(count);
        assertThat(tally.falseRemovals())
                .as("as some faults last longer than a lease")
                .isPositive();
    }

    @Test
    void theSameSeedIsTheSameRun() {
        for (long seed = 0; seed < 20; seed++) {
            assertThat(Simulation.run(seed, Parts.PRODUCTION)).isEqualTo(Simulation.run(seed, Parts.PRODUCTION));
        }
    }
}
