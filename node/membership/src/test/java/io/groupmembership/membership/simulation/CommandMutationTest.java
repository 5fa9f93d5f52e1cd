package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.RuleFactory;
import io.groupmembership.sidecar.rules.output.AgentLog;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.CommandDeadline;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link CommandSimulationTest} detect each broken rule. */
@Tag("long")
class CommandMutationTest {
    private static final int SEEDS = 500;

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(LeadMutation mutation) {
        assertThat(mutation.isDetectedBy(Plan.seeds(0, SEEDS), Plan::ofCommands))
                .isTrue();
    }

    static List<LeadMutation> mutations() {
        return List.of(
                new LeadMutation("the stop time begins when the lease ends", "two leaders", new Parts() {
                    @Override
                    CommandDeadline deadline(long promiseEndsNanos, StopTime time) {
                        return new CommandDeadline(promiseEndsNanos, time) {
                            @Override
                            public void extend(long endsNanos, StopTime newTime, long nowNanos) {
                                super.extend(endsNanos + newTime.marginNanos() + newTime.nanos(), newTime, nowNanos);
                            }
                        };
                    }
                }),
                new LeadMutation("only the agent keeps the deadline", "two leaders", new Parts() {
                    @Override
                    boolean launcherHasDeadline() {
                        return false;
                    }
                }),
                new LeadMutation("the promise ends with the first process", "two leaders", new Parts() {
                    @Override
                    boolean waitsForAllProcesses() {
                        return false;
                    }
                }),
                new LeadMutation("the launcher hears only of a new time for SIGKILL", "needless stop", new Parts() {
                    @Override
                    boolean launcherHearsOfBothTimes() {
                        return false;
                    }
                }),
                new LeadMutation("a stream that lags comes before the end of the lease", "output", new Parts() {
                    @Override
                    AgentState agentState(AgentSettings settings, RuleFactory parts, AgentLog output, long nowNanos) {
                        return new AgentState(settings, parts, output::warn, output, nowNanos) {
                            @Override
                            protected void onTick() {
                                lifecycle().onTick();
                                super.onTick();
                            }
                        };
                    }
                }),
                new LeadMutation("nodes hold a standby back", "no leader", new Parts() {
                    @Override
                    boolean nodesKnowStandbys() {
                        return false;
                    }
                }),
                new LeadMutation("a command does not hold the lead", "two leaders", candidacy(IgnoresCommand::new)),
                new LeadMutation("a pause never ends", "no leader", candidacy(PausesForever::new)),
                new LeadMutation("only changes of the check are reported", "readiness", candidacy(ReportsOnce::new)),
                new LeadMutation("a failed check waits for the view", "readiness", candidacy(LeadsUnready::new)));
    }

    static Parts candidacy(BiFunction<Long, Candidacy.Role, Candidacy> create) {
        return new Parts() {
            @Override
            Candidacy checkedCandidacy(long incarnation, Candidacy.Role role) {
                return create.apply(incarnation, role);
            }
        };
    }

    private static final class IgnoresCommand extends Candidacy {
        IgnoresCommand(long incarnation, Role role) {
            super(incarnation, new Promises(), role);
        }

        @Override
        public void commandRuns(boolean runs) {}
    }

    private static final class PausesForever extends Candidacy {
        PausesForever(long incarnation, Role role) {
            super(incarnation, new Promises(), role);
        }

        @Override
        public void resign(long usedToken, long untilNanos) {
            super.resign(usedToken, untilNanos + 3_600 * World.SECOND);
        }
    }

    /** Ignores what late reports, or other people's, do to the view. */
    private static final class ReportsOnce extends Candidacy {
        private Optional<Step> reported = Optional.empty();

        ReportsOnce(long incarnation, Role role) {
            super(incarnation, new Promises(), role);
        }

        @Override
        public Step next(long nowNanos) {
            Step step = super.next(nowNanos);
            if (!(step instanceof Step.Report)) {
                return step;
            }
            boolean repeats = reported.equals(Optional.of(step));
            reported = Optional.of(step);
            return repeats ? new Step.Nothing() : step;
        }
    }

    private static final class LeadsUnready extends Candidacy {
        private boolean passes;

        LeadsUnready(long incarnation, Role role) {
            super(incarnation, new Promises(), role);
        }

        @Override
        public void checked(boolean isPassing) {
            passes = isPassing;
            super.checked(isPassing);
        }

        @Override
        public boolean leads() {
            super.checked(true);
            boolean leads = super.leads();
            super.checked(passes);
            return leads;
        }
    }
}
