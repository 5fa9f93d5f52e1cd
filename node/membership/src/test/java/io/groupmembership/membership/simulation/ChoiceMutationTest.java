package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeaderTerm;
import io.groupmembership.membership.availability.TransfereeCheck;
import io.groupmembership.membership.lead.LeadPlanner;
import io.groupmembership.membership.state.LeadRuleMutation;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Promises;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link ChoiceSimulationTest} detect each broken rule. */
@Tag("long")
class ChoiceMutationTest {
    private static final int SEEDS = 500;

    private static Parts with(LeadRuleMutation mistake) {
        return new Parts() {
            @Override
            public LeadRuleMutation leadMistake() {
                return mistake;
            }
        };
    }

    static List<LeadMutation> mutations() {
        return List.of(
                new LeadMutation("the heir moves forward", "tokens", with(LeadRuleMutation.HEIR_MOVES_FORWARD)),
                new LeadMutation("nobody is passed over", "choice", with(LeadRuleMutation.NOBODY_IS_PASSED_OVER)),
                new LeadMutation(
                        "the lead is taken at once", "two leaders", with(LeadRuleMutation.LEADER_IS_NOT_ASKED)),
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
                    LeadPlanner leadPlanner(TransfereeCheck transferees) {
                        return new LeadPlanner(transferees) {
                            @Override
                            public Optional<Command.MoveLead> plan(
                                    GroupView view, List<LeaderTerm> terms, long nowNanos) {
                                return Optional.empty();
                            }
                        };
                    }
                }),
                new LeadMutation("the lead is taken back at once", "flapping", new Parts() {
                    @Override
                    LeadPlanner leadPlanner(TransfereeCheck transferees) {
                        return new LeadPlanner(transferees) {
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
    void aBrokenRuleViolatesItsProperty(LeadMutation mutation) {
        assertThat(mutation.isDetectedBy(Plan.seedsWithHints(mutation.from(), SEEDS, 52), Plan::ofChoices))
                .isTrue();
    }
}
