package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import io.groupmembership.protocol.lease.Grant;
import java.util.stream.IntStream;

/** The rules for shards in the log, each broken in one way. */
public enum ShardRuleMutation {
    NONE,
    MOVE_TAKES_AN_OWNED_SHARD,
    RELEASE_IGNORES_THE_TOKEN,
    TOKEN_IS_NOT_NEW,
    COUNT_CHANGES_AT_ONCE,
    A_DRAINED_MEMBER_TAKES,
    AN_UNREADY_MEMBER_TAKES,
    A_REVOKED_MEMBER_TAKES;

    private boolean letsTake(Member member) {
        return (this == A_DRAINED_MEMBER_TAKES && member.eligibility().drained())
                || (this == AN_UNREADY_MEMBER_TAKES && member.eligibility().unready())
                || (this == A_REVOKED_MEMBER_TAKES && member.revocation() != null);
    }

    ShardRules rules(Tables tables) {
        return new ShardRules(tables) {
            @Override
            void move(ShardState shards, int shard, long transferee, long token) {
                if (ShardRuleMutation.this == MOVE_TAKES_AN_OWNED_SHARD && shards.owner(shard) != 0) {
                    shards.free(shard);
                }
                super.move(shards, shard, transferee, token);
            }

            @Override
            boolean acceptsShards(GroupState group, ShardState shards, long incarnation) {
                return super.acceptsShards(group, shards, incarnation)
                        || group.members()
                                .byIncarnation(incarnation)
                                .filter(ShardRuleMutation.this::letsTake)
                                .isPresent();
            }

            @Override
            boolean isCurrent(ShardState shards, Grant grant) {
                return ShardRuleMutation.this == RELEASE_IGNORES_THE_TOKEN
                        ? grant.shard() < shards.count()
                        : super.isCurrent(shards, grant);
            }

            @Override
            long nextToken() {
                return ShardRuleMutation.this == TOKEN_IS_NOT_NEW
                        ? tables.sequence().lastIncarnation()
                        : super.nextToken();
            }

            @Override
            Result put(Command.PutShards put, ApplyContext context) {
                ShardState shards = tables.groups()
                        .find(put.group())
                        .map(GroupState::shards)
                        .orElse(null);
                if (ShardRuleMutation.this == COUNT_CHANGES_AT_ONCE
                        && shards != null
                        && shards.count() != put.count()) {
                    IntStream.range(0, shards.count())
                            .filter(shard -> shards.owner(shard) != 0)
                            .forEach(shards::free);
                }
                return super.put(put, context);
            }
        };
    }
}
