package io.groupmembership.membership.simulation;

import io.groupmembership.membership.availability.TransfereeCheck;
import io.groupmembership.membership.shards.ShardPlanner;
import io.groupmembership.membership.state.ShardRuleMutation;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.rules.promise.Ownership;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * One rule about shards, broken in one way.
 *
 * @param property the beginning of the violation that it must cause
 */
record ShardMutation(String name, String property, Parts parts) {
    private static final String TWO_OWNERS = "two owners";

    @Override
    public String toString() {
        return name;
    }

    static List<ShardMutation> all() {
        return List.of(
                inTheLog(ShardRuleMutation.MOVE_TAKES_AN_OWNED_SHARD, TWO_OWNERS),
                inTheLog(ShardRuleMutation.RELEASE_IGNORES_THE_TOKEN, TWO_OWNERS),
                inTheLog(ShardRuleMutation.COUNT_CHANGES_AT_ONCE, TWO_OWNERS),
                inTheLog(ShardRuleMutation.TOKEN_IS_NOT_NEW, "tokens"),
                inTheLog(ShardRuleMutation.A_DRAINED_MEMBER_TAKES, "taker"),
                inTheLog(ShardRuleMutation.AN_UNREADY_MEMBER_TAKES, "taker"),
                inTheLog(ShardRuleMutation.A_REVOKED_MEMBER_TAKES, "taker"),
                inTheAgent("a promise outlasts the lease", now -> new Ownership(now) {
                    @Override
                    public Answer answer(String name, long leaseEndsNanos, long nowNanos) {
                        return super.answer(name, leaseEndsNanos + 2 * World.SECOND, nowNanos);
                    }
                }),
                inTheAgent("a recalled shard stays in the answers", PromisesRecalled::new),
                inTheAgent("a release does not wait for the promise", now -> new Ownership(now) {
                    @Override
                    protected long holdEndNanos(long promiseEndsNanos) {
                        return now;
                    }
                }),
                inTheAgent("any acknowledgement counts", now -> new Ownership(now) {
                    @Override
                    protected boolean covers(long done, long holdVersion) {
                        return done != 0;
                    }
                }),
                inTheAgent("all readers get the shards", now -> new Ownership(now) {
                    @Override
                    protected boolean isReader(String name) {
                        return true;
                    }
                }),
                inTheAgent("the promise to a command runs out", now -> new Ownership(now) {
                    @Override
                    protected long commandPromiseNanos() {
                        return World.SECOND;
                    }
                }),
                inTheAgent("a goodbye does not wait", now -> new Ownership(now) {
                    @Override
                    public boolean isHeld(long nowNanos) {
                        return false;
                    }
                }),
                new ShardMutation("a restored cluster does not wait", TWO_OWNERS, new Parts() {
                    @Override
                    boolean waitsForEarlierLeases() {
                        return false;
                    }
                }),
                new ShardMutation("a recovery keeps the owners", "tokens", new Parts() {
                    @Override
                    boolean recoveryRenewsTokens() {
                        return false;
                    }
                }),
                new ShardMutation("a spare stays a spare", "balance", new Parts() {
                    @Override
                    ShardPlanner shardPlanner(TransfereeCheck transferees) {
                        return new ShardPlanner(transferees) {
                            @Override
                            public boolean isDue(long nowNanos) {
                                return false;
                            }
                        };
                    }
                }));
    }

    private static final class PromisesRecalled extends Ownership {
        private List<Grant> recalled = List.of();

        PromisesRecalled(long nowNanos) {
            super(nowNanos);
        }

        @Override
        public void listed(ShardList newer) {
            recalled = isNewer(newer) ? newer.recalled() : recalled;
            super.listed(newer);
        }

        @Override
        public Answer answer(String name, long leaseEndsNanos, long nowNanos) {
            Answer right = super.answer(name, leaseEndsNanos, nowNanos);
            List<Grant> all =
                    Stream.concat(right.shards().stream(), recalled.stream()).toList();
            return new Answer(right.version(), right.count(), all, right.untilNanos());
        }
    }

    private static ShardMutation inTheLog(ShardRuleMutation mistake, String property) {
        return new ShardMutation(mistake.name(), property, new Parts() {
            @Override
            public ShardRuleMutation shardMistake() {
                return mistake;
            }
        });
    }

    private static ShardMutation inTheAgent(String name, LongFunction<Ownership> broken) {
        return new ShardMutation(name, TWO_OWNERS, new Parts() {
            @Override
            Ownership ownership(long nowNanos) {
                return broken.apply(nowNanos);
            }
        });
    }
}
