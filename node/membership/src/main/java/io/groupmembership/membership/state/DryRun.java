package io.groupmembership.membership.state;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import io.groupmembership.protocol.Limits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Finds out, without changing the state, whether a command would be refused or have no effect. Every log entry raises
 * the {@code FormatLevel} to its own, whatever its result, so such a command must be answered without the log.
 */
final class DryRun extends MemberRules {
    private static final ApplyContext NO_ENTRY =
            new ApplyContext(new LogEntry("", 0, new Batch(0, 0, 0, List.of())), -1, EventSink.NONE);

    private final Tables tables;

    DryRun(Tables tables) {
        super(tables);
        this.tables = tables;
    }

    /**
     * Returns the result of a command that would change nothing, and otherwise empty. Only commands that can need a
     * level above 1 are checked.
     */
    Optional<Result> resultIfUnchanged(Command command) {
        return switch (command) {
            case Command.Join join -> resultOf(join);
            case Command.Amend amend when amend.number().isPresent() -> Optional.empty();
            case Command.Amend amend -> amend.keepsDrain() ? refusalToKeep(amend) : resultOf(amend);
            case Command.MoveLead move -> new LeadRules(tables).resultIfUnchanged(move);
            case Command.DeleteGroup delete -> refusalOf(delete);
            case Command.PutPolicy put -> new PolicyRule(tables).refusalOf(put);
            case Command.IfLeader write -> new KeyRules(tables).refusalOf(write);
            case Command.IfOwner write -> new KeyRules(tables).refusalOf(write);
            case Command.PutShards put -> new ShardRules(tables).resultIfUnchanged(put);
            case Command.ReportShards report -> new ShardRules(tables).refusalOf(report);
            case Command.PutLimits put -> tables.namespaces().limits().resultIfUnchanged(put);
            case Command.DeleteNamespace delete -> NamespaceDeletion.refusalOf(delete, tables.namespaces());
            default -> Optional.empty();
        };
    }

    private Optional<Result> resultOf(Command.Join join) {
        Optional<GroupState> group = tables.groups().getOrNew(join.group(), NO_ENTRY);
        if (group.isEmpty()) {
            return Optional.of(new Result.Joins(Collections.nCopies(
                    join.joiners().size(), new Result.Refused(Refusal.TOO_MANY_GROUPS, Limits.GROUPS))));
        }
        ViewBuilder next = new ViewBuilder(tables, group.get(), NO_ENTRY);
        List<Result> results = new ArrayList<>();
        for (Command.Joiner joiner : join.joiners()) {
            Optional<Result> result = refusalToKeep(join.group(), joiner)
                    .or(() -> joinWithoutChange(joiner, group.get().members().findSameId(joiner.spec()), next));
            if (result.isEmpty() || (result.get() instanceof Result.Joined && changesEntry(join.group(), joiner))) {
                return Optional.empty();
            }
            results.add(result.get());
        }
        return Optional.of(new Result.Joins(List.copyOf(results)));
    }

    private boolean changesEntry(GroupKey group, Command.Joiner joiner) {
        return joiner.keep() && !tables.kept().has(group, joiner.spec());
    }

    private Optional<Result> resultOf(Command.Amend amend) {
        GroupState group = tables.groups().get(amend.group());
        Member member =
                group == null ? null : group.members().find(amend.memberId()).orElse(null);
        if (group == null || member == null) {
            return Optional.of(new Result.Refused(Refusal.NOT_A_MEMBER, 0));
        }
        if (!matches(member, amend.incarnation())) {
            return Optional.of(new Result.Refused(Refusal.OTHER_INCARNATION, member.incarnation()));
        }
        return applyAmendments(member, amend.amendments(), new ViewBuilder(tables, group, NO_ENTRY))
                        .equals(member)
                ? Optional.of(new Result.Amended(member.incarnation(), group.view(), member.eligibility()))
                : Optional.empty();
    }

    /** Returns the next order without advancing the counter. */
    @Override
    long nextOrder() {
        return tables.sequence().lastIncarnation() + 1;
    }
}
