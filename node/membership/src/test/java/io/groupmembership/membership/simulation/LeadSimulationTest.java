package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.lead.LegacyHandovers;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Applications never see two leaders, their tokens grow, and one of them leads in time. */
class LeadSimulationTest {
    /** {@link LongSimulationTest} has more. */
    static final int QUICK_SEEDS = 300;

    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("lead", Plan::ofLead, 0, QUICK_SEEDS))
                .isGreaterThan(3L * QUICK_SEEDS);
    }

    @Test
    void theSameSeedIsTheSameRun() {
        for (long seed = 0; seed < 20; seed++) {
            assertThat(Simulation.run(Plan.ofLead(seed), Parts.PRODUCTION))
                    .isEqualTo(Simulation.run(Plan.ofLead(seed), Parts.PRODUCTION));
        }
    }

    @Test
    void nodesMakeUpForOldAgentsWhoseStreamsWork() {
        assertThat(violations(Plan::ofOldAgents, 200, Parts.PRODUCTION)).isEmpty();
    }

    @Test
    void oldAgentsGiveTwoLeadersIfNodesDoNotWait() {
        Parts trusting = new Parts() {
            @Override
            LegacyHandovers legacyHandovers() {
                return new LegacyHandovers() {
                    @Override
                    public Decision decide(GroupKey group, Member member, long nowNanos) {
                        return new Decision.GiveUp(member.leadOrder());
                    }
                };
            }
        };
        assertThat(violations(Plan::ofOldAgents, 200, trusting).anyMatch(one -> one.startsWith("two leaders")))
                .isTrue();
    }

    static Stream<String> violations(LongFunction<Plan> plans, int seeds, Parts parts) {
        return Plan.seeds(0, seeds)
                .mapToObj(seed ->
                        Simulation.run(plans.apply(seed), parts).violation().map(what -> what + ", run " + seed))
                .flatMap(Optional::stream);
    }
}
