package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.lease.Grant;
import java.util.Optional;

/**
 * How a command changes a group's shards.
 *
 * <p>Only a free shard is granted, and always with a new token. A shard becomes free if its owner releases it with its
 * current token, or is removed ({@link ViewBuilder#remove}). Who should get which shard is decided outside the log, so
 * a wrong plan costs balance, but never gives a shard two owners.
 */
class ShardRules {
    private static final Result DONE = new Result.Done();

    private final Tables tables;

    ShardRules(Tables tables) {
        this.tables = tables;
    }

    Result put(Command.PutShards put, ApplyContext context) {
        return resultIfUnchanged(put).orElseGet(() -> {
            Optional<GroupState> group = tables.groups().getOrNew(put.group(), context);
            if (group.isEmpty()) {
                return new Result.Refused(Refusal.TOO_MANY_GROUPS, Limits.GROUPS);
            }
            tables.groups().addIfAbsent(group.get(), context);
            group.get().shardsOrNew().setNextCount(put.count());
            group.get().publishShardChanges(context, tables.sequence());
            group.get().updateUsage(tables.namespaces());
            return DONE;
        });
    }

    Optional<Result> resultIfUnchanged(Command.PutShards put) {
        return refusalByNamespace(put).or(() -> resultInCluster(put));
    }

    private Optional<Result> refusalByNamespace(Command.PutShards put) {
        String namespace = put.group().namespace();
        GroupState group = tables.groups().get(put.group());
        boolean fills = put.count() > 0 && (group == null || group.isBlank());
        return tables.namespaces()
                .refusalOf(namespace, NamespaceLimit.GROUPS, fills ? 1 : 0)
                .or(() -> tables.namespaces()
                        .refusalOf(
                                namespace,
                                NamespaceLimit.SHARDS,
                                put.count() - (group == null ? 0 : group.shardCount())));
    }

    private Optional<Result> resultInCluster(Command.PutShards put) {
        long total = put.count();
        int before = 0;
        for (GroupState group : tables.groups().all()) {
            ShardState shards = group.shards();
            if (shards != null && group.key().equals(put.group())) {
                before = shards.nextCount();
            } else {
                total += group.shardCount();
            }
        }
        if (put.count() > before && total > Limits.CLUSTER_SHARDS) {
            return Optional.of(new Result.Refused(Refusal.TOO_MANY_SHARDS, Limits.CLUSTER_SHARDS));
        }
        return put.count() == before ? Optional.of(DONE) : Optional.empty();
    }

    Result move(Command.MoveShards command, ApplyContext context) {
        GroupState group = tables.groups().get(command.group());
        ShardState shards = group == null ? null : group.shards();
        if (group == null || shards == null || shards.isResizing()) {
            return DONE;
        }
        long token = nextToken();
        for (Command.ShardMove move : command.moves()) {
            if (acceptsShards(group, shards, move.transferee())) {
                move.shards().stream()
                        .filter(shard -> shard < shards.count())
                        .forEach(shard -> move(shards, shard, move.transferee(), token));
            }
        }
        group.publishShardChanges(context, tables.sequence());
        return DONE;
    }

    /**
     * Grants a free shard, or recalls an owned one. A recalled shard may go back to its owner, but only by a release,
     * because its agent may have retired it.
     */
    void move(ShardState shards, int shard, long transferee, long token) {
        if (shards.owner(shard) == 0) {
            if (shards.hasRoom(transferee)) {
                shards.grant(shard, transferee, token);
            }
        } else if (shards.owner(shard) != transferee || shards.transferee(shard) != 0) {
            shards.recall(shard, transferee);
        }
    }

    boolean acceptsShards(GroupState group, ShardState shards, long incarnation) {
        return shards.capacity(incarnation) > 0
                && group.members()
                        .byIncarnation(incarnation)
                        .filter(Member::mayGetShards)
                        .isPresent();
    }

    /**
     * Allocates a token from the counter of incarnations, so that tokens keep growing across resizes, deletions and
     * recoveries.
     */
    long nextToken() {
        return tables.sequence().nextIncarnation();
    }

    Result report(Command.ReportShards report, ApplyContext context) {
        return refusalOf(report).orElseGet(() -> {
            GroupState group = tables.groups().find(report.group()).orElseThrow();
            ShardState shards = group.shardsOrNew();
            shards.setCapacity(report.incarnation(), report.capacity());
            report.failures().ifPresent(failures -> shards.setFailures(report.incarnation(), failures));
            long token = report.released().isEmpty() ? 0 : nextToken();
            for (Grant grant : report.released()) {
                if (isCurrent(shards, grant) && shards.owner(grant.shard()) == report.incarnation()) {
                    long transferee = shards.transferee(grant.shard());
                    shards.free(grant.shard());
                    if (!shards.isResizing() && acceptsShards(group, shards, transferee)) {
                        move(shards, grant.shard(), transferee, token);
                    }
                }
            }
            group.publishShardChanges(context, tables.sequence());
            group.updateUsage(tables.namespaces());
            return DONE;
        });
    }

    boolean isCurrent(ShardState shards, Grant grant) {
        return shards.isCurrent(grant);
    }

    Optional<Result> refusalOf(Command.ReportShards report) {
        Optional<Member> member = tables.groups()
                .find(report.group())
                .flatMap(group -> group.members().find(report.memberId()));
        if (member.isEmpty()) {
            return Optional.of(new Result.Refused(Refusal.NOT_A_MEMBER, 0));
        }
        if (member.get().incarnation() != report.incarnation()) {
            return Optional.of(
                    new Result.Refused(Refusal.OTHER_INCARNATION, member.get().incarnation()));
        }
        return member.get().hasLease() ? Optional.empty() : Optional.of(new Result.Refused(Refusal.NO_LEASE, 0));
    }
}
