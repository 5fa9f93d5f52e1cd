package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.Optional;

/**
 * How a command changes the key-value store.
 *
 * <p>A leader's token is valid exactly while the group's view names its member as the leader. So a leader that is
 * drained or revoked may still write until the lead moves on, and no write of it comes after the first write of its
 * successor.
 */
class KeyRules {
    private static final Result NOT_LEADER = new Result.Refused(Result.Refusal.NOT_LEADER, 0);

    private final Tables tables;

    KeyRules(Tables tables) {
        this.tables = tables;
    }

    Result write(Command.KvWrite write, ApplyContext context) {
        Result result = switch (write) {
            case Command.KvPut put -> tables.store().put(put);
            case Command.KvDelete delete -> tables.store().delete(delete);
        };
        if (!(result instanceof Result.Refused)) {
            tables.keyHistory()
                    .add(
                            tables.sequence().of(context.logIndex()),
                            write.key(),
                            tables.store().get(write.key()));
        }
        return result;
    }

    Result writeIfLeader(Command.IfLeader command, ApplyContext context) {
        return refusalOf(command).orElseGet(() -> write(command.write(), context));
    }

    /**
     * Returns why the write is refused, if it is. The token is checked first: a former leader must stop, and not try
     * again with another version.
     */
    Optional<Result> refusalOf(Command.IfLeader command) {
        return leads(command.group(), command.token())
                ? tables.store().refusalOf(command.write())
                : Optional.of(NOT_LEADER);
    }

    Result writeIfOwner(Command.IfOwner command, ApplyContext context) {
        return refusalOf(command).orElseGet(() -> write(command.write(), context));
    }

    /** Returns why the write is refused, if it is. The owner of a recalled shard may write until it releases it. */
    Optional<Result> refusalOf(Command.IfOwner command) {
        boolean owns = tables.groups()
                .find(command.group())
                .map(GroupState::shards)
                .filter(shards -> shards.isCurrent(command.grant()))
                .isPresent();
        return owns
                ? tables.store().refusalOf(command.write())
                : Optional.of(new Result.Refused(Result.Refusal.NOT_OWNER, 0));
    }

    boolean leads(GroupKey group, long token) {
        return tables.groups()
                .find(group)
                .flatMap(GroupState::leader)
                .filter(leader -> leader.leadOrder() == token)
                .isPresent();
    }
}
