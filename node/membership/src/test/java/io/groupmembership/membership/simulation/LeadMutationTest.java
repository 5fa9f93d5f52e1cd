package io.groupmembership.membership.simulation;

import static io.groupmembership.membership.simulation.LeadSimulationTest.violations;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link LeadSimulationTest} detect each broken rule. */
@Tag("long")
class LeadMutationTest {
    private static final int SEEDS = 1_000;

    static List<LeadMutation> mutations() {
        return LeadMutation.all();
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(LeadMutation mutation) {
        assertThat(violations(seed -> Plan.ofLead(mutation.from() + seed), SEEDS, mutation.parts())
                        .anyMatch(violation -> violation.startsWith(mutation.property())))
                .isTrue();
    }
}
