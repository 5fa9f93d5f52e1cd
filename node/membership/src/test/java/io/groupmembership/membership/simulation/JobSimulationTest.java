package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Ownership;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.reader.JobLocks;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A named job runs once, a handover waits for the grace time, and a member that shuts down gives up its work. */
@Tag("slow")
class JobSimulationTest {
    @Test
    void nothingBreaks() throws InterruptedException {
        assertThat(SeedRunner.assertNothingBreaks("jobs", Plan::ofJobs, 0, 100)).isGreaterThan(300);
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(LeadMutation mutation) {
        assertThat(mutation.isDetectedBy(Plan.seeds(0, 500), Plan::ofJobs)).isTrue();
    }

    static List<LeadMutation> mutations() {
        return List.of(
                new LeadMutation("a job is free when its reader's stream breaks", "two workers", new Parts() {
                    @Override
                    JobLocks jobs(Agent agent, AgentContext context) {
                        return new JobLocks(context) {
                            @Override
                            protected boolean mayStillWork(String reader, boolean isConnectedInSameTerm) {
                                return super.mayStillWork(reader, isConnectedInSameTerm)
                                        && agent.applications.stream()
                                                .anyMatch(one -> one.reader.equals(reader) && one.isConnected());
                            }
                        };
                    }
                }),
                new LeadMutation("a job is free when its reader's promise ends", "two workers", new Parts() {
                    @Override
                    JobLocks jobs(Agent agent, AgentContext context) {
                        return new JobLocks(context) {
                            @Override
                            protected boolean mayStillWork(String reader, boolean isConnectedInSameTerm) {
                                return super.mayStillWork(reader, false);
                            }
                        };
                    }
                }),
                new LeadMutation("a partial confirmation releases all shards", "two owners", new Parts() {
                    @Override
                    Ownership ownership(long createdNanos) {
                        return new Ownership(createdNanos) {
                            @Override
                            public void confirmsAllBut(String name, long version, Set<Integer> stopping) {
                                super.confirmsAllBut(name, version, Set.of());
                            }
                        };
                    }
                }),
                new LeadMutation("a reader that is closing counts as gone", "two owners", new Parts() {
                    @Override
                    Ownership ownership(long createdNanos) {
                        return new Ownership(createdNanos) {
                            @Override
                            public void closes(String name, long nowNanos) {
                                leaves(name, nowNanos);
                            }
                        };
                    }
                }),
                new LeadMutation(
                        "the lead gets no grace time",
                        "two leaders",
                        with(incarnation -> new Candidacy(incarnation, new Promises()) {
                            @Override
                            public boolean prolong(String reader, long untilNanos, long nowNanos) {
                                return false;
                            }
                        })),
                new LeadMutation(
                        "a member that shuts down keeps an unused lead",
                        "no leader",
                        with(incarnation -> new Candidacy(incarnation, new Promises()) {
                            @Override
                            public boolean retireIfUnused(long nowNanos) {
                                return false;
                            }
                        })),
                new LeadMutation(
                        "a member that shuts down stays ready",
                        "traffic",
                        with(incarnation -> new Candidacy(incarnation, new Promises()) {
                            @Override
                            public boolean refuseTraffic() {
                                return false;
                            }
                        })),
                new LeadMutation("shards get no grace time", "two owners", new Parts() {
                    @Override
                    Ownership ownership(long createdNanos) {
                        return new Ownership(createdNanos) {
                            @Override
                            public void prolong(String name, long leaseEndsNanos, long graceNanos, long nowNanos) {}
                        };
                    }
                }),
                new LeadMutation("an application's failing shards stay", "no owner", new Parts() {
                    @Override
                    List<ShardFailure> reported(List<ShardFailure> failures) {
                        return List.of();
                    }
                }));
    }

    private static Parts with(Function<Long, Candidacy> broken) {
        return new Parts() {
            @Override
            Candidacy candidacy(long incarnation, LongSupplier clock) {
                return broken.apply(incarnation);
            }
        };
    }
}
