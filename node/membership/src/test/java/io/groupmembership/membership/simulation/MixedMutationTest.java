package io.groupmembership.membership.simulation;

import static io.groupmembership.membership.simulation.MixedSimulationTest.SEEDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.availability.TransfereeCheck;
import io.groupmembership.membership.shards.ShardPlanner;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.RestoreLeaseWait;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link MixedSimulationTest} detect each broken rule. */
@Tag("long")
class MixedMutationTest {
    /**
     * @param property the beginning of the violation that it must cause
     * @param from the first seed to try, if the rule rarely matters
     */
    record BrokenRule(String name, String property, int from, Parts parts) {
        BrokenRule(String name, String property, Parts parts) {
            this(name, property, 0, parts);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static List<BrokenRule> brokenRules() {
        return List.of(
                new BrokenRule("a takeover has the policy after the whole entry", "accuracy", new Parts() {
                    @Override
                    GroupPolicy policyOfAssignment(GroupPolicy ofEvent, GroupPolicy afterEntry) {
                        return afterEntry;
                    }
                }),
                new BrokenRule("the wait after a restore follows the present policies", "two leaders", new Parts() {
                    @Override
                    RestoreLeaseWait restoreWait(long nowNanos) {
                        return new RestoreLeaseWait(nowNanos) {
                            @Override
                            protected long lengthMillis(MembershipState state) {
                                return Math.min(super.lengthMillis(state), state.longestLeaseMillis());
                            }
                        };
                    }
                }),
                new BrokenRule("an ack counts however slow it is", "no leader", new Parts() {
                    @Override
                    boolean timesAcks() {
                        return false;
                    }
                }),
                new BrokenRule("a recalled shard leaves room for a free one", "no effect", 532, new Parts() {
                    @Override
                    ShardPlanner shardPlanner(TransfereeCheck transferees) {
                        return new OverlooksHeldShards(transferees);
                    }
                }),
                new BrokenRule("a silent seat stays", "locked out", new Parts() {
                    @Override
                    boolean movesSeats() {
                        return false;
                    }
                }));
    }

    @ParameterizedTest
    @MethodSource("brokenRules")
    void aBrokenRuleViolatesItsProperty(BrokenRule rule) {
        assertThat(Plan.seeds(rule.from(), 3 * SEEDS)
                        .mapToObj(seed -> Simulation.run(Plan.ofMixed(seed), rule.parts()))
                        .flatMap(outcome -> outcome.violation().stream())
                        .anyMatch(violation -> violation.startsWith(rule.property())))
                .isTrue();
    }

    private static final class OverlooksHeldShards extends ShardPlanner {
        OverlooksHeldShards(TransfereeCheck transferees) {
            super(transferees);
        }

        @Override
        public List<Command.ShardMove> plan(ShardMap map, long nowNanos) {
            ShardSummary all = map.summary();
            List<ShardSummary.Taker> takers = all.takers().stream()
                    .map(taker -> new ShardSummary.Taker(taker.member(), taker.capacity(), 0))
                    .toList();
            return super.plan(
                    new ShardMap(
                            new ShardSummary(all.count(), all.nextCount(), all.owned(), all.recalled(), takers, 0, 0),
                            IntStream.range(0, all.count())
                                    .mapToLong(map::owner)
                                    .toArray(),
                            IntStream.range(0, all.count())
                                    .mapToLong(map::transferee)
                                    .toArray()),
                    nowNanos);
        }
    }
}
