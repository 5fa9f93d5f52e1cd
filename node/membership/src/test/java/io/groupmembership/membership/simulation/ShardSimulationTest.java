package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No shard has two owners, tokens grow, and in the end all shards are spread evenly. */
class ShardSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 100;

    private static final int SEEDS = 300;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(Seeds.assertNothingBreaks("shards", Plan::ofShards, 0, QUICK_SEEDS))
                .isGreaterThan(20L * QUICK_SEEDS);
    }

    /** A member joins 15 s before the end; a repeated request gives all shards back 27 s late. */
    @ParameterizedTest
    @ValueSource(longs = {108_298, 127_147})
    void aRebalanceThatBeginsLateEnds(long seed) {
        assertThat(Simulation.run(Plan.ofShards(seed), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    static List<ShardMutation> mutations() {
        return ShardMutation.all();
    }

    @ParameterizedTest
    @MethodSource("mutations")
    @Tag("slow")
    void aBrokenRuleViolatesItsProperty(ShardMutation mutation) {
        assertThat(Plan.seeds(0, 2 * SEEDS)
                        .mapToObj(seed -> Simulation.run(Plan.ofShards(seed), mutation.parts()))
                        .flatMap(outcome -> outcome.violation().stream())
                        .anyMatch(violation -> violation.startsWith(mutation.property())))
                .isTrue();
    }
}
