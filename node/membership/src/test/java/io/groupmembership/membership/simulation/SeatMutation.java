package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Member;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.MemberMonitor;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.membership.detection.SeatSilenceDetector;
import io.groupmembership.membership.detection.SeatVoteCounter;
import io.groupmembership.membership.peers.PeerMessage.SeatReport;
import io.groupmembership.membership.peers.PeerMessage.SeatState;
import io.groupmembership.protocol.lease.GrantedLease;
import io.groupmembership.protocol.lease.MemberHeartbeat;
import io.groupmembership.protocol.lease.NodeLease;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import io.groupmembership.sidecar.rules.timing.StreamLag;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One rule about three seats, broken in one way.
 *
 * @param property the beginning of the violation that it must cause
 * @param from the first seed to try: a rule that rarely matters is tested near a seed that is known to need it
 */
record SeatMutation(String name, String property, int from, Parts parts) {
    private static final String ACCURACY = "accuracy: view";
    private static final String NO_LEADER = "no leader";
    private static final String REMOVAL = "needless removal";

    @Override
    public String toString() {
        return name;
    }

    static List<SeatMutation> all() {
        return Stream.of(ofAgents(), ofSeats(), ofLeader(), ofState())
                .flatMap(List::stream)
                .toList();
    }

    private static List<SeatMutation> ofAgents() {
        return List.of(
                new SeatMutation("the agent takes the latest deadline", ACCURACY, 0, new Parts() {
                    @Override
                    SeatHeartbeats seatHeartbeats(LongSupplier clock) {
                        return new SeatHeartbeats(() -> memberHeartbeat(clock)) {
                            @Override
                            public long leftNanos(long nowNanos) {
                                return Member.THREE_SEATS.stream()
                                        .mapToLong(seat -> seat(seat).leftNanos(nowNanos))
                                        .reduce(super.leftNanos(nowNanos), Math::max);
                            }
                        };
                    }
                }),
                new SeatMutation("deadlines outlive an incarnation", "accuracy: m", 41, new Parts() {
                    @Override
                    SeatHeartbeats seatHeartbeats(LongSupplier clock) {
                        return new KeepsDeadline(() -> memberHeartbeat(clock), clock);
                    }
                }),
                new SeatMutation("the agent counts senders", "completeness", 0, new Parts() {
                    @Override
                    int countedSeat(int seat, Node sender) {
                        return seat == 0 ? 0 : 1 + sender.place % 3;
                    }
                }),
                new SeatMutation("one order for all seats", "completeness", 0, new Parts() {
                    @Override
                    int countedSeat(int seat, Node sender) {
                        return Math.min(seat, 1);
                    }
                }),
                new SeatMutation("an old agent gets three seats", "completeness", 0, new Parts() {
                    @Override
                    boolean oldAgentsAnnounceSeats() {
                        return true;
                    }
                }),
                new SeatMutation("the agent ignores the datagram's view", NO_LEADER, 0, new Parts() {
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

    private static List<SeatMutation> ofSeats() {
        return List.of(
                new SeatMutation(
                        "a seat expires before its grant is over", ACCURACY, 0, joined(() -> new GrantedLease() {
                            @Override
                            public long endNanos(long otherwise) {
                                return isPromised() ? otherwise : super.endNanos(otherwise);
                            }
                        })),
                new SeatMutation(
                        "a seat confirms after the revocation", "accuracy", 0, joined(() -> new GrantedLease() {
                            @Override
                            public boolean acked(long nowNanos, long termNanos) {
                                return super.acked(nowNanos, termNanos) || isPromised();
                            }
                        })),
                new SeatMutation(
                        "a new holder does not wait", ACCURACY, 0, MutantParts.leases(new NodeMonitor.LeaseFactory() {
                            @Override
                            public GrantedLease takenOver(long nowNanos, long longestNanos, ClusterTiming timing) {
                                return new GrantedLease();
                            }
                        })),
                new SeatMutation(
                        "a new holder waits only for the new lease",
                        ACCURACY,
                        70,
                        MutantParts.monitor(MutantMonitors.ForgetsFormerLeases::new)),
                new SeatMutation(
                        "seats need no node lease", "accuracy", 40, MutantParts.leases(new NodeMonitor.LeaseFactory() {
                            @Override
                            public NodeLease ofNode(ClusterTiming timing) {
                                return new NodeLease(1) {
                                    @Override
                                    public boolean isHeld(long nowNanos) {
                                        return true;
                                    }
                                };
                            }
                        })),
                new SeatMutation("silence needs no witness", REMOVAL, 0, silence(() -> new SeatSilenceDetector() {
                    @Override
                    protected boolean hasWitness(MemberMonitor memberMonitor, long nowNanos) {
                        return true;
                    }
                })),
                new SeatMutation("late rounds count", REMOVAL, 57, silence(() -> new SeatSilenceDetector() {
                    @Override
                    protected boolean wasOnTime(MemberMonitor memberMonitor) {
                        return true;
                    }
                })),
                new SeatMutation("joiners get no more time", REMOVAL, 148, silence(() -> new SeatSilenceDetector() {
                    @Override
                    protected boolean hasAnswered(MemberMonitor memberMonitor) {
                        return true;
                    }
                })),
                new SeatMutation("reports are sent once", "completeness", 0, new Parts() {
                    @Override
                    boolean repeatsSeatReports() {
                        return false;
                    }
                }));
    }

    private static List<SeatMutation> ofLeader() {
        return List.of(
                new SeatMutation("one expired seat is enough", ACCURACY, 0, votes(SeatMutation::expiredTwice)),
                new SeatMutation("one hint is enough", "needless", 390, new Parts() {
                    @Override
                    SeatVoteCounter seatVotes(long nowNanos) {
                        return new SeatVoteCounter(nowNanos) {
                            @Override
                            protected int hintsNeeded() {
                                return 1;
                            }
                        };
                    }
                }),
                new SeatMutation(
                        "a hint counts as expired",
                        "accuracy",
                        0,
                        votes(report -> Stream.of(
                                report.state() == SeatState.SILENT
                                        ? new SeatReport(report.seat(), SeatState.EXPIRED, report.target())
                                        : report))),
                new SeatMutation("hints never expire", "needless", 67, new Parts() {
                    @Override
                    SeatVoteCounter seatVotes(long nowNanos) {
                        return new SeatVoteCounter(nowNanos) {
                            @Override
                            protected boolean isOld(long hintAgeNanos, long intervalNanos) {
                                return false;
                            }
                        };
                    }
                }));
    }

    private static List<SeatMutation> ofState() {
        return List.of(
                new SeatMutation("a suspicion outlives the change to three seats", "accuracy", 304, new Parts() {
                    @Override
                    public boolean removeIgnoresEpoch() {
                        return true;
                    }
                }),
                new SeatMutation("condemning replaces an earlier revocation", "validity", 0, new Parts() {
                    @Override
                    public boolean condemnDropsSuccessor() {
                        return true;
                    }
                }),
                new SeatMutation("a dead node keeps its seat", NO_LEADER, 60, new Parts() {
                    @Override
                    public boolean deadNodeKeepsSeat() {
                        return true;
                    }
                }),
                new SeatMutation(
                        "one seat's move renews all",
                        NO_LEADER,
                        638,
                        moved((before, after) -> seat -> new Member.Seat(seat.slot(), after.assignmentEpoch()))),
                new SeatMutation(
                        "an epoch is used again",
                        "completeness",
                        0,
                        moved((before, after) -> seat -> new Member.Seat(
                                seat.slot(), seat.epoch() > before.assignmentEpoch() ? 1 : after.assignmentEpoch()))));
    }

    private interface Move {
        UnaryOperator<Member.Seat> of(Member before, Member after);
    }

    private static Parts moved(Move move) {
        return new Parts() {
            @Override
            public Member afterMove(Member before, Member after) {
                return after.equals(before)
                        ? after
                        : after.withSeats(after.seats().stream()
                                .map(move.of(before, after))
                                .toList());
            }
        };
    }

    /** Changes the grants of seats that were assigned by a join. */
    private static Parts joined(Supplier<GrantedLease> lease) {
        return MutantParts.leases(new NodeMonitor.LeaseFactory() {
            @Override
            public GrantedLease fresh() {
                return lease.get();
            }
        });
    }

    private static Parts silence(Supplier<SeatSilenceDetector> rule) {
        return MutantParts.leases(new NodeMonitor.LeaseFactory() {
            @Override
            public SeatSilenceDetector ofSeats() {
                return rule.get();
            }
        });
    }

    private static Stream<SeatReport> expiredTwice(SeatReport report) {
        return report.state() == SeatState.EXPIRED
                ? Stream.of(report, new SeatReport(1 + report.seat() % 3, report.state(), report.target()))
                : Stream.of(report);
    }

    private static Parts votes(Function<SeatReport, Stream<SeatReport>> change) {
        return new Parts() {
            @Override
            SeatVoteCounter seatVotes(long nowNanos) {
                return new SeatVoteCounter(nowNanos) {
                    @Override
                    public void onReport(SeatReport report, long atNanos) {
                        change.apply(report).forEach(changed -> super.onReport(changed, atNanos));
                    }
                };
            }
        };
    }

    /** The lease of seats 1 to 3 goes on when the membership ends. */
    private static final class KeepsDeadline extends SeatHeartbeats {
        private final LongSupplier clock;
        private long endNanos;

        KeepsDeadline(Supplier<MemberHeartbeat> ofSeat, LongSupplier clock) {
            super(ofSeat);
            this.clock = clock;
        }

        @Override
        public void end() {
            endNanos = clock.getAsLong() + Math.max(0, seat(1).leftNanos(clock.getAsLong()));
            super.end();
        }

        @Override
        public long leftNanos(long nowNanos) {
            return Math.max(super.leftNanos(nowNanos), endNanos - nowNanos);
        }
    }
}
