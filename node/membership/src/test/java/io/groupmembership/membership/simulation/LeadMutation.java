package io.groupmembership.membership.simulation;

import io.groupmembership.membership.detection.LastChangeIndex;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Candidacy.Goodbye;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import io.groupmembership.sidecar.rules.promise.Promises;
import io.groupmembership.sidecar.rules.timing.StreamLag;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * One rule about the lead, broken in one way.
 *
 * @param property the beginning of the violation that it must cause
 * @param from the first seed to try: a rule that rarely matters is tested near a seed that is known to need it
 */
record LeadMutation(String name, String property, int from, Parts parts) {
    private static final String TWO_LEADERS = "two leaders";
    private static final String NO_LEADER = "no leader";
    private static final String TOKENS = "tokens";

    LeadMutation(String name, String property, Parts parts) {
        this(name, property, 0, parts);
    }

    /** Whether the schedule of any of these seeds violates the property if the rule is broken. */
    boolean isDetectedBy(LongStream seeds, LongFunction<Plan> plans) {
        return seeds.mapToObj(seed -> Simulation.run(plans.apply(seed), parts))
                .flatMap(outcome -> outcome.violation().stream())
                .anyMatch(violation -> violation.startsWith(property));
    }

    @Override
    public String toString() {
        return name;
    }

    private static Parts candidacy(BiFunction<Long, LongSupplier, Candidacy> create) {
        return new Parts() {
            @Override
            Candidacy candidacy(long incarnation, LongSupplier clock) {
                return create.apply(incarnation, clock);
            }
        };
    }

    static List<LeadMutation> all() {
        return List.of(
                new LeadMutation(
                        "a self-drain counts as an acknowledgement", TWO_LEADERS, candidacy(SelfDrainKnows::new)),
                new LeadMutation("a goodbye with promises left", TWO_LEADERS, candidacy(AlwaysLeaves::new)),
                new LeadMutation(
                        "the command's end voids the promises of other readers", TWO_LEADERS, candidacy(VoidsAll::new)),
                new LeadMutation("leading again with a retired token", TWO_LEADERS, candidacy(LeadsAgain::new)),
                new LeadMutation("the token serves as a receipt", TWO_LEADERS, 15_774, new Parts() {
                    @Override
                    Candidacy candidacy(long incarnation, LongSupplier clock) {
                        return new TakesToken(incarnation);
                    }
                }),
                new LeadMutation("giving up ignores the token", TWO_LEADERS, new Parts() {
                    @Override
                    public boolean givingUpIgnoresToken() {
                        return true;
                    }
                }),
                new LeadMutation("a recovery keeps the tokens", TOKENS, new Parts() {
                    @Override
                    boolean recoveryRenewsTokens() {
                        return false;
                    }
                }),
                new LeadMutation("a later epoch voids nothing", TOKENS, 262, candidacy(IgnoresEpochs::new)),
                new LeadMutation("a restored cluster admits members at once", TWO_LEADERS, new Parts() {
                    @Override
                    boolean waitsForEarlierLeases() {
                        return false;
                    }
                }),
                new LeadMutation("leading without a lease", TWO_LEADERS, new Parts() {
                    @Override
                    boolean leadsWithoutLease() {
                        return true;
                    }
                }),
                new LeadMutation("each change of the member restarts the wait", NO_LEADER, candidacy(WaitsAnew::new)),
                new LeadMutation("heartbeats hide changes of the member's state", NO_LEADER, new Parts() {
                    @Override
                    long ownPosition(long position) {
                        return LastChangeIndex.NONE;
                    }
                }),
                new LeadMutation("changes wait for the repetition of the state", "stream", new Parts() {
                    @Override
                    boolean notifiesOwnStateChanges() {
                        return false;
                    }
                }),
                new LeadMutation("a fenced agent does not rest between moves", "storm", new Parts() {
                    @Override
                    StreamLag streamLag(long nowNanos) {
                        return new StreamLag(nowNanos) {
                            @Override
                            protected long restNanos() {
                                return 0;
                            }
                        };
                    }
                }),
                new LeadMutation("an idle member reconnects like a leader", "idle storm", 18, new Parts() {
                    @Override
                    Duration idleTimeout(Duration usual) {
                        return Duration.ZERO;
                    }
                }),
                new LeadMutation("a stream that lags is kept", NO_LEADER, new Parts() {
                    @Override
                    StreamLag streamLag(long nowNanos) {
                        return new StreamLag(nowNanos) {
                            @Override
                            public boolean isBehind() {
                                return false;
                            }
                        };
                    }
                }));
    }

    private static final class SelfDrainKnows extends Candidacy {
        private boolean knows;

        SelfDrainKnows(long incarnation, LongSupplier unused) {
            super(incarnation, new Promises());
        }

        @Override
        public void stepDown() {
            super.stepDown();
            knows = true;
        }

        @Override
        public Step next(long nowNanos) {
            Step step = super.next(nowNanos);
            return knows && step instanceof Step.Wait ? new Step.GiveUp(token()) : step;
        }
    }

    private static final class AlwaysLeaves extends Candidacy {
        AlwaysLeaves(long incarnation, LongSupplier unused) {
            super(incarnation, new Promises());
        }

        @Override
        public Goodbye goodbye(boolean applicationEnded, Set<String> connected, long nowNanos) {
            return Goodbye.LEAVE;
        }
    }

    private static final class VoidsAll extends Candidacy {
        VoidsAll(long incarnation, LongSupplier unused) {
            super(incarnation, new Promises());
        }

        @Override
        public Goodbye goodbye(boolean applicationEnded, Set<String> connected, long nowNanos) {
            return super.goodbye(applicationEnded, applicationEnded ? Set.of() : connected, nowNanos);
        }
    }

    private static final class LeadsAgain extends OldCandidacy {
        LeadsAgain(long incarnation, LongSupplier unused) {
            super(incarnation);
        }

        @Override
        public void stepDown() {}
    }

    private static final class TakesToken extends Candidacy {
        TakesToken(long incarnation) {
            super(incarnation, new Promises());
        }

        @Override
        public boolean acknowledged(String reader, long receipt, long nowNanos) {
            long taken = receipt == token() ? toAcknowledge(reader, nowNanos).orElse(receipt) : receipt;
            return super.acknowledged(reader, taken, nowNanos);
        }
    }

    private static final class IgnoresEpochs extends Candidacy {
        IgnoresEpochs(long incarnation, LongSupplier unused) {
            super(incarnation, new Promises());
        }

        @Override
        public void heardOf(long view) {}
    }

    private static final class WaitsAnew extends Candidacy {
        private final LongSupplier clock;

        WaitsAnew(long incarnation, LongSupplier clock) {
            super(incarnation, new Promises());
            this.clock = clock;
        }

        @Override
        public void listed(boolean isHeldBack, long newOrder) {
            super.listed(isHeldBack, newOrder);
            if (isHeldBack) {
                promise("the wait", clock.getAsLong() + 2 * World.SECOND, clock.getAsLong());
            }
        }
    }
}
