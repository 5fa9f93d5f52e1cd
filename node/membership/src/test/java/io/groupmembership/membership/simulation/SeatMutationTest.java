package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link SeatSimulationTest} detect each broken rule. */
@Tag("long")
class SeatMutationTest {
    private static final int SEEDS = 300;

    static List<SeatMutation> mutations() {
        return SeatMutation.all();
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(SeatMutation mutation) {
        assertThat(Plan.seeds(mutation.from(), SEEDS)
                        .mapToObj(seed -> Simulation.run(Plan.ofSeats(seed), mutation.parts()))
                        .anyMatch(outcome -> outcome.violation()
                                .filter(violation -> violation.startsWith(mutation.property()))
                                .isPresent()))
                .isTrue();
    }

    /** A drawn schedule rarely delays the command until the member has joined again. */
    @Test
    void condemningAnEarlierIncarnationSparesThePresentOne() {
        Parts mutation = new Parts() {
            @Override
            public boolean condemnIgnoresIncarnation() {
                return true;
            }
        };
        Scenario.check(Plan.SEAT_POLICIES.getFirst(), mutation, group -> {
            Agent agent = group.joinApplication("a");
            group.run(5);
            long earlier = group.member(agent).incarnation() - 1;

            group.propose(
                    new Command.RevokeSuspected(List.of(new Command.SuspectedMember(Faults.PAYMENTS, "a", earlier))));

            group.run(5);
        });
    }
}
