package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.lead.LeadPlanner;
import io.groupmembership.membership.state.LeadMistake;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.Promises;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** People and priorities move the lead, and all properties still hold. */
class ChoiceSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 100;

    private static final int SEEDS = 500;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(Seeds.assertNothingBreaks("choices", Plan::ofChoices, 0, QUICK_SEEDS))
                .isGreaterThan(4L * QUICK_SEEDS);
    }

    /** Its node is out of the configuration, and keeps repeating a state in which the member is still there. */
    @Test
    void aFencedAgentLeavesANodeThatIsCutOff() {
        assertThat(Simulation.run(Plan.ofChoices(1_118), Parts.PRODUCTION).violation())
                .isEmpty();
    }

    private static Parts with(LeadMistake mistake) {
        return new Parts() {
            @Override
            public LeadMistake leadMistake() {
                return mistake;
            }
        };
    }

    static List<LeadMutation> mutations() {
        return List.of(
                new LeadMutation("the heir moves forward", "tokens", with(LeadMistake.HEIR_MOVES_FORWARD)),
                new LeadMutation("nobody is passed over", "choice", with(LeadMistake.NOBODY_IS_PASSED_OVER)),
                new LeadMutation("the lead is taken at once", "two leaders", with(LeadMistake.LEADER_IS_NOT_ASKED)),
                new LeadMutation("the agent ignores the request", "choice", new Parts() {
                    @Override
                    Candidacy candidacy(long incarnation, LongSupplier clock) {
                        return new Candidacy(incarnation, new Promises()) {
                            @Override
                            public void resign(long usedToken, long untilNanos) {}
                        };
                    }
                }),
                new LeadMutation("priorities are ignored", "choice", new Parts() {
                    @Override
                    LeadPlanner leadPlanner() {
                        return new LeadPlanner() {
                            @Override
                            public Optional<Command.MoveLead> plan(GroupView view, long nowNanos) {
                                return Optional.empty();
                            }
                        };
                    }
                }),
                new LeadMutation("the lead is taken back at once", "flapping", new Parts() {
                    @Override
                    LeadPlanner leadPlanner() {
                        return new LeadPlanner() {
                            @Override
                            protected long waitNanos() {
                                return 0;
                            }
                        };
                    }
                }));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    @Tag("slow")
    void aBrokenRuleViolatesItsProperty(LeadMutation mutation) {
        assertThat(Plan.seeds(mutation.from(), SEEDS)
                        .mapToObj(seed -> Simulation.run(Plan.ofChoices(seed), mutation.parts()))
                        .flatMap(outcome -> outcome.violation().stream())
                        .anyMatch(violation -> violation.startsWith(mutation.property())))
                .isTrue();
    }
}
