package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No shard has two owners, tokens grow, and in the end all shards are spread evenly. */
class ShardSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 100;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("shards", Plan::ofShards, 0, QUICK_SEEDS))
                .isGreaterThan(20L * QUICK_SEEDS);
    }

    /** A member joins 15 s before the end; a repeated request gives all shards back 27 s late. */
    @ParameterizedTest
    @ValueSource(longs = {108_298, 127_147})
    void aRebalanceThatBeginsLateEnds(long seed) {
        assertThat(Simulation.run(Plan.ofShards(seed), Parts.PRODUCTION).violation())
                .isEmpty();
    }
}
