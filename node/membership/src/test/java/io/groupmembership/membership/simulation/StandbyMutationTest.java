package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.health.StandbyCheck;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link StandbySimulationTest} detect each broken rule. */
@Tag("slow")
class StandbyMutationTest {
    private static final int SEEDS = 500;

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(LeadMutation mutation) {
        assertThat(mutation.isDetectedBy(Plan.seeds(0, SEEDS), Plan::ofStandbys))
                .isTrue();
    }

    static List<LeadMutation> mutations() {
        return List.of(
                new LeadMutation("a standby joins with a token", "never fit", new Parts() {
                    @Override
                    boolean joinsAsUnfit() {
                        return false;
                    }
                }),
                new LeadMutation("an earlier result starts the command", "unfit", with(TrustsLastResult::new)),
                new LeadMutation("the check does not wait for the run", "standby check", with(IgnoresRun::new)));
    }

    private static Parts with(BiFunction<AgentContext, BooleanSupplier, StandbyCheck> create) {
        return new Parts() {
            @Override
            StandbyCheck standbyCheck(AgentContext context, BooleanSupplier hasRuns) {
                return create.apply(context, hasRuns);
            }
        };
    }

    private static final class TrustsLastResult extends StandbyCheck {
        TrustsLastResult(AgentContext context, BooleanSupplier hasRuns) {
            super(context, hasRuns);
        }

        @Override
        public void onTick() {
            super.onTick();
            if (member.isChosen() && !member.snapshot().leads()) {
                approve();
            }
        }
    }

    private static final class IgnoresRun extends StandbyCheck {
        IgnoresRun(AgentContext context, BooleanSupplier hasRuns) {
            super(context, hasRuns);
        }

        @Override
        protected boolean commandMayRun() {
            return false;
        }
    }
}
