package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.ShardFailure;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link AgentSimulationTest} detect each broken rule. */
@Tag("slow")
class AgentMutationTest {
    private static final int SEEDS = 200;

    static List<ShardMutation> mutations() {
        return List.of(new ShardMutation("a failure is only shown", "no owner", new Parts() {
            @Override
            List<ShardFailure> reported(List<ShardFailure> failures) {
                return failures.stream()
                        .map(one -> new ShardFailure(one.shard(), 1, false))
                        .toList();
            }
        }));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(ShardMutation mutation) {
        assertThat(Plan.seedsWithHints(0, SEEDS, 26)
                        .mapToObj(seed -> Simulation.run(Plan.ofAgents(seed), mutation.parts()))
                        .flatMap(outcome -> outcome.violation().stream())
                        .anyMatch(violation -> violation.startsWith(mutation.property())))
                .isTrue();
    }
}
