package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link ShardSimulationTest} detect each broken rule. */
@Tag("slow")
class ShardMutationTest {
    private static final int SEEDS = 300;

    static List<ShardMutation> mutations() {
        return ShardMutation.all();
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(ShardMutation mutation) {
        assertThat(Plan.seedsWithHints(0, 2 * SEEDS, 36, 42, 65, 90)
                        .mapToObj(seed -> Simulation.run(Plan.ofShards(seed), mutation.parts()))
                        .flatMap(outcome -> outcome.violation().stream())
                        .anyMatch(violation -> violation.startsWith(mutation.property())))
                .isTrue();
    }
}
