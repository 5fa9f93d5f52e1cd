package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.lease.ApplicationLease;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.lease.LeaseRelease.PromiseRecord;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link OutlastSimulationTest} detect each broken rule. */
@Tag("long")
class OutlastMutationTest {
    private static final int SEEDS = 500;

    private static LeadMutation of(SupervisorModel.Mistake mistake, String property) {
        return new LeadMutation(mistake.name(), property, new Parts() {
            @Override
            SupervisorModel.Mistake supervisorMistake() {
                return mistake;
            }
        });
    }

    private static LeadMutation of(String name, String property, Supplier<ApplicationLease> lease) {
        return new LeadMutation(name, property, new Parts() {
            @Override
            ApplicationLease ownLease() {
                return lease.get();
            }
        });
    }

    static List<LeadMutation> mutations() {
        return List.of(
                of(SupervisorModel.Mistake.IGNORES_RUNS, "accuracy"),
                of(SupervisorModel.Mistake.IGNORES_STOP_COMMAND, "accuracy"),
                of(SupervisorModel.Mistake.IGNORES_PROMISES, "accuracy"),
                of(SupervisorModel.Mistake.RECORDS_AFTERWARDS, "accuracy"),
                of(SupervisorModel.Mistake.SPEAKS_FOR_A_FROZEN_AGENT, "accuracy"),
                of(SupervisorModel.Mistake.GOES_BY_THE_NAME, "accuracy"),
                of(SupervisorModel.Mistake.STAYS_SILENT, "slow"),
                of("promises have no cap", "slow", () -> new ApplicationLease() {
                    @Override
                    protected long lengthNanos(long stopNanos) {
                        return 60 * World.SECOND;
                    }
                }),
                of("a revoked agent goes on", "slow", () -> new ApplicationLease() {
                    @Override
                    protected void onListed(boolean groupOutlasts, boolean isRevoked) {
                        super.onListed(groupOutlasts, false);
                    }
                }),
                of("the lease leaves no time for a renewal", "outage", () -> new ApplicationLease() {
                    @Override
                    protected long lengthNanos(long stopNanos) {
                        return 4 * World.SECOND;
                    }
                }),
                new LeadMutation("the goodbye does not wait for the lease", "accuracy", new Parts() {
                    @Override
                    LeaseRelease leaseRelease(AgentContext context) {
                        return new LeaseRelease(
                                context.settings(),
                                context.timer(),
                                context.log(),
                                context.factory().random(),
                                context.member()) {
                            @Override
                            protected PromiseRecord afterLease() {
                                return new PromiseRecord(
                                        context.member().snapshot().instance(),
                                        context.member().snapshot().incarnation(),
                                        context.member().snapshot().atNanos(),
                                        0);
                            }
                        };
                    }
                }),
                new LeadMutation("a drain ends with the membership", "drain", new Parts() {
                    @Override
                    boolean joinsDrained() {
                        return false;
                    }
                }));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(LeadMutation mutation) {
        assertThat(mutation.isDetectedBy(Plan.seeds(mutation.from(), SEEDS), Plan::ofOutlast))
                .isTrue();
    }
}
