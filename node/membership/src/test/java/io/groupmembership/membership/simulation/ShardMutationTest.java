package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.rules.promise.Ownership;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link ShardSimulationTest} detect each broken rule. */
@Tag("long")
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

    /** Nodes send a list only after a read barrier, so no drawn schedule has an old one. */
    @Test
    void anOldListDoesNotCount() {
        Parts mutation = new Parts() {
            @Override
            Ownership ownership(long nowNanos) {
                return new Ownership(nowNanos) {
                    @Override
                    protected boolean isNewer(ShardList other) {
                        return true;
                    }
                };
            }
        };
        Scenario.check(GroupPolicy.DEFAULT, mutation, group -> {
            group.setShards(2);
            Agent first = group.joinPerShard("a");
            group.run(20);
            ShardList both = group.simulation
                    .nodes()
                    .getFirst()
                    .state
                    .shardsOf(Faults.PAYMENTS, "a", group.member(first).incarnation())
                    .orElseThrow();
            assertThat(both.kept()).hasSize(2);
            group.joinPerShard("b");
            group.run(30);

            first.deliverLocalInput(0, state -> state.shards().onList(both));

            group.run(5);
        });
    }
}
