package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.ShardFailure;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The shipped agent keeps all properties with pods, seats, checks, commands and shards in one group. */
class AgentSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 50;

    private static final int SEEDS = 200;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(Seeds.assertNothingBreaks("agents", Plan::ofAgents, 0, QUICK_SEEDS))
                .isGreaterThan(20L * QUICK_SEEDS);
    }

    /** Its monitors are older, so only the node itself can end that stream. */
    @Test
    void anAgentLeavesANodeThatIsOutOfTheConfiguration() {
        assertThat(Simulation.run(Plan.ofAgents(2_196), Parts.PRODUCTION).violation())
                .isEmpty();
    }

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
    @Tag("slow")
    void aBrokenRuleViolatesItsProperty(ShardMutation mutation) {
        assertThat(Plan.seeds(0, SEEDS)
                        .mapToObj(seed -> Simulation.run(Plan.ofAgents(seed), mutation.parts()))
                        .flatMap(outcome -> outcome.violation().stream())
                        .anyMatch(violation -> violation.startsWith(mutation.property())))
                .isTrue();
    }
}
