package io.groupmembership.membership.simulation;

import static io.groupmembership.membership.simulation.CommandMutationTest.candidacy;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Disconnection;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.availability.AvailabilityProber;
import io.groupmembership.membership.availability.FailoverCoordinator;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.simulation.ReleasedRules.Rule;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Promises;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The schedules of {@link LivenessSimulationTest} detect each broken rule. */
@Tag("long")
class LivenessMutationTest {
    private static final int SEEDS = 500;

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(LeadMutation mutation) {
        assertThat(mutation.isDetectedBy(Plan.seeds(mutation.from(), SEEDS), Plan::ofLiveness))
                .isTrue();
    }

    static List<LeadMutation> mutations() {
        return Stream.concat(ofAgents(), ofNodes()).toList();
    }

    private static Stream<LeadMutation> ofAgents() {
        return Stream.of(
                new LeadMutation(
                        "a pod leads without its application",
                        "no work: the holder has no API server",
                        174,
                        new ReleasedRules(Rule.LEADS_WITHOUT_APPLICATION)),
                new LeadMutation(
                        "a stopping agent keeps its shards",
                        "no work: the holder is stopping",
                        111,
                        new ReleasedRules(Rule.KEEPS_SHARDS_WHILE_STOPPING)),
                new LeadMutation(
                        "an agent repeats a refused key", "no join", 4, new ReleasedRules(Rule.REPEATS_REFUSED_KEY)),
                new LeadMutation(
                        "a goodbye is given up after 5 s",
                        "no work: the holder has ended",
                        644,
                        new ReleasedRules(Rule.GIVES_UP_ITS_GOODBYE)),
                new LeadMutation(
                        "a longer policy moves deadlines back",
                        "needless stop",
                        926,
                        new ReleasedRules(Rule.MOVES_DEADLINES_BACK)),
                new LeadMutation("the supervisor gives up early", "no work: the holder has ended", 644, new Parts() {
                    @Override
                    SupervisorModel.Mistake supervisorMistake() {
                        return SupervisorModel.Mistake.GIVES_UP_EARLY;
                    }
                }),
                new LeadMutation(
                        "a stop command holds the lead for one promise",
                        "two copies",
                        490,
                        candidacy(HoldsForOnePromise::new)),
                new LeadMutation(
                        "a pod's grace time outlasts its promise", "two leaders", 153, candidacy(ProlongsNothing::new)),
                new LeadMutation(
                        "an agent never says that it is stalled",
                        "no work: the holder has no HTTP",
                        432,
                        says(real -> real.isStalled() ? Availability.DISCONNECTED : real)),
                new LeadMutation(
                        "an agent that works says that it is stalled",
                        "needless stop",
                        11,
                        says(real -> real.isDisconnected() ? Availability.WAITS_FOR_LEAD : real)));
    }

    private static Stream<LeadMutation> ofNodes() {
        return Stream.of(
                new LeadMutation("nodes repeat a refusal to a released agent", "no join", 4, new Parts() {
                    @Override
                    boolean nodesRetryJoins() {
                        return false;
                    }
                }),
                new LeadMutation("an unavailable member preempts", "bad plan: the lead", 105, new ProbesNobody()),
                new LeadMutation("shards move without a probe", "bad plan: shard", 30, new ProbesNobody()),
                new LeadMutation("nobody is passed over", "bad handover: the lead", 706, new ProbesNobody()),
                new LeadMutation(
                        "a stalled member goes although nobody is better off",
                        "needless removal",
                        1747,
                        new ProbesNobody()),
                new LeadMutation("the last standby leads even if it is dead", "bad last standby", 8902, new Parts() {
                    @Override
                    FailoverCoordinator failoverCoordinator(FailoverCoordinator.Log log, AvailabilityProber prober) {
                        return new FailoverCoordinator(log, prober) {
                            @Override
                            public void beforeHandover(GroupKey group, boolean mayTakeTokens, Runnable done) {
                                super.beforeHandover(group, false, done);
                            }
                        };
                    }
                }),
                new LeadMutation("an idle member is removed", "needless removal", 2, new Parts() {
                    @Override
                    FailoverCoordinator failoverCoordinator(FailoverCoordinator.Log log, AvailabilityProber prober) {
                        return new FailoverCoordinator(log, prober) {
                            @Override
                            public List<PeerMessage.ProbeRequest> onDisconnected(
                                    Map<PeerMessage.ProbeRequest, Disconnection> members, LongConsumer replaceable) {
                                members.keySet().forEach(member -> replaceable.accept(member.incarnation()));
                                return super.onDisconnected(members, replaceable);
                            }
                        };
                    }
                }),
                new LeadMutation("a standby that was passed over must ask for a token", "no work", 6012, new Parts() {
                    @Override
                    boolean renewsTokensOfPassedOver() {
                        return false;
                    }
                }));
    }

    private static Parts says(UnaryOperator<Availability> change) {
        return new Parts() {
            @Override
            Availability availability(Availability real) {
                return change.apply(real);
            }
        };
    }

    private static final class ProbesNobody extends Parts {
        @Override
        AvailabilityProber prober(AvailabilityProber real) {
            return new AvailabilityProber() {
                @Override
                public void probe(GroupKey group, Member member, Consumer<Availability> answer) {
                    answer.accept(Availability.RESPONSIVE);
                }

                @Override
                public boolean isReported(Member member) {
                    return false;
                }
            };
        }
    }

    private static final class HoldsForOnePromise extends Candidacy {
        private long endNanos = Long.MAX_VALUE;

        HoldsForOnePromise(long incarnation, Role role) {
            super(incarnation, new Promises(), role);
        }

        @Override
        public Step next(long nowNanos) {
            if (leads()) {
                endNanos = nowNanos + 12_500 * World.MILLI;
            } else if (nowNanos > endNanos) {
                commandRuns(false);
            }
            return super.next(nowNanos);
        }
    }

    private static final class ProlongsNothing extends Candidacy {
        ProlongsNothing(long incarnation, Role role) {
            super(incarnation, new Promises(), role);
        }

        @Override
        public boolean prolong(String reader, long untilNanos, long nowNanos) {
            return true;
        }
    }
}
