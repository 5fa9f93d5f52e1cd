package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Member.Revocation;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The rules for joining a group, and for the end of a membership. */
class MemberRules {
    private static final Result NOT_A_MEMBER = new Result.Refused(Refusal.NOT_A_MEMBER, 0);

    private static final List<Command.Amendment> ASKS_FOR_WORK =
            List.of(new Command.Amendment.Ready(true), new Command.Amendment.Leads(true));

    private final Tables tables;

    MemberRules(Tables tables) {
        this.tables = tables;
    }

    Result join(Command.Join join, ApplyContext context) {
        Optional<GroupState> group = tables.groups().getOrNew(join.group(), context);
        if (group.isEmpty()) {
            Result full = new Result.Refused(Refusal.TOO_MANY_GROUPS, Limits.GROUPS);
            return new Result.Joins(join.joiners().stream().map(joiner -> full).toList());
        }
        ViewBuilder next = new ViewBuilder(tables, group.get(), context);
        List<Result> results = new ArrayList<>(join.joiners().size());
        for (Joiner joiner : join.joiners()) {
            results.add(joiner.keep() ? joinKept(joiner, join.joiners().size() == 1, next) : joinOne(joiner, next));
        }
        next.install();
        return new Result.Joins(List.copyOf(results));
    }

    /** Joins a member and keeps it, or does neither. */
    private Result joinKept(Joiner joiner, boolean alone, ViewBuilder next) {
        GroupState group = next.group();
        MemberSpec spec = joiner.spec();
        Optional<Result> refusal = refusalToKeep(group.key(), joiner);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Member current = group.members().findSameId(spec);
        Result result;
        if (alone && current != null && changesOnlyMetadata(joiner, current)) {
            next.amend(current.withSpec(spec));
            result = joinedResult(false, current, group, next.number());
        } else {
            result = joinOne(joiner, next);
        }
        if (result instanceof Result.Joined joined) {
            tables.kept().keep(group.key(), spec, joined.created());
        }
        return result;
    }

    final Optional<Result> refusalToKeep(GroupKey group, Joiner joiner) {
        return joiner.keep() ? tables.kept().refusalIfFull(group, joiner.spec()) : Optional.empty();
    }

    private static boolean changesOnlyMetadata(Joiner joiner, Member current) {
        return joiner.replaces().isEmpty()
                && current.spec().equalsIgnoringMetadata(joiner.spec())
                && !current.spec().equals(joiner.spec());
    }

    /**
     * Lets a kept member rejoin. The result has the same form as that of the join that lower format levels use instead.
     */
    Result rejoin(Command.Rejoin rejoin, ApplyContext context) {
        return new Result.Joins(List.of(tables.kept()
                .find(rejoin.group(), rejoin.probed())
                .filter(this::isAwaited)
                .map(kept -> admit(kept, context))
                .orElse(new Result.Refused(Refusal.NOT_KEPT, 0))));
    }

    private boolean isAwaited(KeptMembers.KeptMember kept) {
        return KeptMembers.status(tables, kept) == KeptMembers.Status.AWAITED;
    }

    private Result admit(KeptMembers.KeptMember kept, ApplyContext context) {
        Optional<GroupState> group = tables.groups().getOrNew(kept.group(), context);
        if (group.isEmpty()) {
            return new Result.Refused(Refusal.TOO_MANY_GROUPS, Limits.GROUPS);
        }
        ViewBuilder next = new ViewBuilder(tables, group.get(), context);
        Result result = joinWithoutChange(new Joiner(kept.spec(), OptionalLong.empty()), null, next)
                .orElseGet(() -> joinedResult(
                        true, next.add(kept.spec(), kept.heldBack().orElse(null)), group.get(), next.number()));
        next.install();
        return result;
    }

    private Result joinOne(Joiner joiner, ViewBuilder next) {
        MemberSpec spec = joiner.spec();
        Member current = next.group().members().findSameId(spec);
        Optional<Result> unchanged = joinWithoutChange(joiner, current, next);
        if (unchanged.isPresent()) {
            return unchanged.get();
        }
        if (current != null) {
            if (current.hasLease()) {
                LeaveReason reason = current.revocation() == null
                        ? LeaveReason.REPLACED
                        : current.revocation().reason();
                return revoke(current, new Revocation(reason, Optional.of(spec)), next);
            }
            next.remove(current, LeaveReason.REPLACED, Evidence.NONE);
        }
        return joinedResult(true, next.add(spec), next.group(), next.number());
    }

    /**
     * Returns the result of a join that is refused or repeated; empty for any other.
     *
     * @param current the member that has the joiner's id
     */
    final Optional<Result> joinWithoutChange(Joiner joiner, @Nullable Member current, ViewBuilder next) {
        GroupState group = next.group();
        MemberSpec spec = joiner.spec();
        if (current != null && isSameJoin(current.spec(), spec)) {
            return Optional.of(joinedResult(false, current, group, next.isNew(current) ? next.number() : group.view()));
        }
        Optional<RemovalRecord> ended = spec.hasAgent()
                ? tables.removals().find(group.key(), spec.memberId(), spec.instance())
                : Optional.empty();
        if (ended.isPresent()) {
            return Optional.of(
                    new Result.Refused(Refusal.MEMBERSHIP_ENDED, ended.get().incarnation()));
        }
        Optional<Result> atLimit = refusalByNamespace(spec, current, next);
        if (atLimit.isPresent()) {
            return atLimit;
        }
        if ((current == null || !current.hasSeats()) && lacksSeats(spec, group)) {
            return Optional.of(PolicyRule.TOO_MANY_HEARTBEATS);
        }
        if (current == null) {
            return group.members().size() >= group.policy().maxMembers()
                    ? Optional.of(new Result.Refused(
                            Refusal.GROUP_FULL, group.policy().maxMembers()))
                    : Optional.empty();
        }
        if (isSuccessor(spec, current)) {
            return Optional.of(new Result.Revoked(current.incarnation()));
        }
        return next.isNew(current) || !mayReplace(joiner, current)
                ? Optional.of(new Result.Refused(Refusal.OTHER_INSTANCE, current.incarnation()))
                : Optional.empty();
    }

    /**
     * Returns the refusal if the join would exceed a limit of the namespace. A joiner that takes another's place is
     * refused only if it needs seats that the other does not have.
     */
    private Optional<Result> refusalByNamespace(MemberSpec joiner, @Nullable Member replaced, ViewBuilder next) {
        GroupState group = next.group();
        String namespace = group.key().namespace();
        NamespaceTable namespaces = tables.namespaces();
        boolean addsSeats = needsSeats(joiner, group) && (replaced == null || !replaced.hasSeats());
        return namespaces
                .refusalOf(namespace, NamespaceLimit.MEMBERS, replaced == null ? 1 : 0)
                .or(() -> namespaces.refusalOf(
                        namespace, NamespaceLimit.GROUPS, replaced == null && group.isBlank() ? 1 : 0))
                .or(() -> addsSeats ? next.refusalOfSeats() : Optional.empty());
    }

    private static boolean needsSeats(MemberSpec joiner, GroupState group) {
        return group.policy().seats() == GroupPolicy.Seats.THREE && joiner.supportsSeats();
    }

    private boolean lacksSeats(MemberSpec joiner, GroupState group) {
        return needsSeats(joiner, group) && !tables.groups().seatLoad().hasRoomForMember(group.policy());
    }

    /**
     * Returns whether the joiner may replace the current member. If it names an incarnation, it replaces only that one.
     * Otherwise neither of them may have an agent.
     */
    private static boolean mayReplace(Joiner joiner, Member current) {
        return joiner.replaces().isPresent()
                ? joiner.replaces().getAsLong() == current.incarnation()
                : !current.spec().hasAgent() && !joiner.spec().hasAgent();
    }

    private boolean isSuccessor(MemberSpec spec, Member current) {
        return current.revocation() != null
                && current.revocation()
                        .successor()
                        .filter(successor -> isSameJoin(successor, spec))
                        .isPresent();
    }

    /**
     * Ends a membership once its lease has surely expired, because the member may believe in it until then. When the
     * monitor applies this, it stops confirming the member, waits until the granted lease has expired, and then
     * requests the removal.
     */
    Result revoke(Member member, Revocation revocation, ViewBuilder next) {
        Member revoked = member.revoked(revocation);
        next.group().members().replace(revoked);
        next.context()
                .events()
                .onRevoked(next.group().key(), revoked, next.group().policy());
        if (next.group().policy().outlasts()) {
            next.context()
                    .events()
                    .onOwnStateChanged(
                            next.group().key(),
                            Set.of(member.incarnation()),
                            tables.sequence().of(next.context().logIndex()));
        }
        next.group().publishShardChanges(next.context(), tables.sequence());
        return new Result.Revoked(member.incarnation());
    }

    Result revoke(Command.Revoke revoke, ApplyContext context) {
        return applyToMember(revoke.group(), revoke.memberId(), revoke.incarnation(), context, (member, next) -> {
            if (!member.hasLease()) {
                end(member, LeaveReason.EVICTED, Evidence.NONE, next);
                return new Result.Left(member.incarnation(), next.number());
            }
            return evict(member, next);
        });
    }

    /**
     * Evicts members that are not revoked yet, and cancels the joins of waiting successors. Returns how many members it
     * has changed.
     */
    int evictAll(GroupState group, int max, ApplyContext context) {
        List<Member> members = Arrays.stream(group.members().toArray())
                .filter(member -> member.revocation() == null
                        || member.revocation().successor().isPresent())
                .limit(max)
                .toList();
        ViewBuilder next = new ViewBuilder(tables, group, context);
        for (Member member : members) {
            if (member.hasLease()) {
                LeaveReason reason = member.revocation() == null
                        ? LeaveReason.EVICTED
                        : member.revocation().reason();
                Result _ = revoke(member, new Revocation(reason, Optional.empty()), next);
            } else {
                next.remove(member, LeaveReason.EVICTED, Evidence.NONE);
            }
        }
        next.install();
        return members.size();
    }

    private Result evict(Member member, ViewBuilder next) {
        return member.revocation() == null
                ? revoke(member, new Revocation(LeaveReason.EVICTED, Optional.empty()), next)
                : new Result.Revoked(member.incarnation());
    }

    /** Returns whether a join is a retry: it has the same instance, or for a member without an agent, the same spec. */
    boolean isSameJoin(MemberSpec current, MemberSpec joiner) {
        return current.hasAgent() ? current.instance().equals(joiner.instance()) : current.equals(joiner);
    }

    private Result joinedResult(boolean created, Member member, GroupState group, long view) {
        GroupPolicy policy = group.policy().forMember(member.spec());
        return new Result.Joined(
                created,
                member.incarnation(),
                view,
                tables.nodes().nodeId(member.monitorSlot()),
                policy.intervalMillis(),
                policy.misses());
    }

    /**
     * Applies a leave. A request that names the incarnation comes from the member itself, which no longer believes in
     * its membership. Any other request can only revoke a member that has a lease, or end the wait for a kept member.
     */
    Result leave(Command.Leave leave, ApplyContext context) {
        if (leave.incarnation().isEmpty()
                && tables.kept().isTracking()
                && tables.kept()
                        .find(leave.group(), leave.memberId())
                        .filter(this::isAwaited)
                        .isPresent()) {
            tables.kept().forget(leave.group(), leave.memberId());
            return new Result.Done();
        }
        return applyToMember(leave.group(), leave.memberId(), leave.incarnation(), context, (member, next) -> {
            if (leave.incarnation().isEmpty() && member.hasLease()) {
                return evict(member, next);
            }
            end(member, LeaveReason.LEFT, leave.evidence(), next);
            return new Result.Left(member.incarnation(), next.number());
        });
    }

    /**
     * Withdraws the join of an instance that does not know whether it is a member, because its join got no answer or
     * has to wait. Such an instance does not act as a member, so it can be removed at once. Other instances are not
     * affected.
     */
    Result withdraw(Command.Withdraw withdraw, ApplyContext context) {
        GroupState group = tables.groups().get(withdraw.group());
        Optional<Member> found =
                group == null ? Optional.empty() : group.members().find(withdraw.memberId());
        if (group == null || found.isEmpty()) {
            return new Result.Done();
        }
        Member member = found.get();
        Optional<UUID> instance = Optional.of(withdraw.instance());
        Revocation revocation = member.revocation();
        ViewBuilder next = new ViewBuilder(tables, group, context);
        if (member.spec().instance().equals(instance)) {
            end(member, LeaveReason.LEFT, Evidence.NONE, next);
            Result left = new Result.Left(member.incarnation(), next.number());
            next.install();
            return left;
        }
        if (revocation != null
                && revocation.successor().flatMap(MemberSpec::instance).equals(instance)) {
            Result _ = revoke(member, new Revocation(revocation.reason(), Optional.empty()), next);
        }
        return new Result.Done();
    }

    /** Changes a member in place. A leading member keeps its order until its agent gives back the lead. */
    Result amend(Command.Amend amend, ApplyContext context) {
        return refusalToKeep(amend).orElseGet(() -> {
            Command.Amend allowed = tables.drains().withoutOwnUndo(amend);
            Result result = amendPresent(allowed, context);
            boolean isAbsent = amend.incarnation().isEmpty() && result.equals(NOT_A_MEMBER);
            boolean isKept = (isAbsent || result instanceof Result.Amended)
                    && tables.drains().apply(allowed);
            return isAbsent && isKept
                    ? new Result.Amended(
                            0,
                            tables.groups()
                                    .find(amend.group())
                                    .map(GroupState::view)
                                    .orElse(0L),
                            new LeadEligibility(amend.keepsDrain(), false, LeadEligibility.NEVER))
                    : result;
        });
    }

    /**
     * Returns why a drain can't be kept, if it can't. The group must exist, because a drain under a mistyped name would
     * protect nothing.
     */
    final Optional<Result> refusalToKeep(Command.Amend amend) {
        if (!amend.keepsDrain()) {
            return Optional.empty();
        }
        return tables.groups().get(amend.group()) == null
                ? Optional.of(new Result.Refused(Refusal.UNKNOWN_GROUP, 0))
                : tables.drains().refusalIfFull(amend.group(), amend.memberId());
    }

    private Result amendPresent(Command.Amend amend, ApplyContext context) {
        return applyToMember(amend.group(), amend.memberId(), amend.incarnation(), context, (member, next) -> {
            boolean isStale = amend.number().isPresent()
                    && !recordReport(member, amend.number().getAsLong(), next.group());
            List<Command.Amendment> amendments = amend.amendments().stream()
                    .filter(one -> !isStale || !ASKS_FOR_WORK.contains(one))
                    .toList();
            Member amended = applyAmendments(member, amendments, next);
            if (!amended.equals(member)) {
                next.amend(amended);
            }
            return new Result.Amended(
                    member.incarnation(),
                    amended.equals(member) ? next.group().view() : next.number(),
                    amended.eligibility());
        });
    }

    /** Returns whether the number is the member's highest so far. */
    boolean recordReport(Member member, long number, GroupState group) {
        boolean isNew = number > group.lastReports().getOrDefault(member.incarnation(), 0L);
        if (isNew) {
            group.lastReports().put(member.incarnation(), number);
        }
        return isNew;
    }

    final Member applyAmendments(Member member, List<Command.Amendment> amendments, ViewBuilder next) {
        Member amended = member;
        for (Command.Amendment amendment : amendments) {
            amended = amend(amended, amendment, next);
        }
        return amended;
    }

    private Member amend(Member member, Command.Amendment amendment, ViewBuilder next) {
        LeadEligibility eligibility = member.eligibility();
        return switch (amendment) {
            case Command.Amendment.Drained(boolean drained) ->
                updateEligibility(member, eligibility.with(drained, eligibility.unready()), next);
            case Command.Amendment.Ready(boolean ready) ->
                updateEligibility(member, eligibility.with(eligibility.drained(), !ready), next);
            case Command.Amendment.Leads(boolean willing) ->
                willing
                        ? member.withEligibility(assignOrderIfEligible(member, eligibility, next.group()))
                        : member.withEligibility(eligibility.withOrder(LeadEligibility.NEVER));
            case Command.Amendment.GivesUp(long token) ->
                isCurrentToken(token, eligibility)
                        ? member.withEligibility(eligibility.withOrder(LeadEligibility.NEVER))
                        : member;
            case Command.Amendment.Described(var metadata) ->
                member.withSpec(member.spec().withMetadata(metadata));
            case Command.Amendment.SurvivesRejoin(), Command.Amendment.KeepsDrain(), Command.Amendment.Numbered _ ->
                member;
        };
    }

    boolean isCurrentToken(long token, LeadEligibility eligibility) {
        return token == eligibility.order();
    }

    /**
     * Applies a change of drain or readiness. A member without a lease that is held back loses the lead at once. A
     * member with an agent gets a new order only when the agent asks for one: an older agent would continue to use the
     * incarnation as its token, although others have had larger ones since.
     */
    private Member updateEligibility(Member member, LeadEligibility eligibility, ViewBuilder next) {
        if (eligibility.holdsBack(member.spec())) {
            return member.withEligibility(
                    mayBelieveToLead(member, next.group())
                            ? eligibility
                            : eligibility.withOrder(LeadEligibility.NEVER));
        }
        return member.withEligibility(
                member.spec().hasAgent() ? eligibility : assignOrderIfEligible(member, eligibility, next.group()));
    }

    boolean mayBelieveToLead(Member member, GroupState group) {
        return member.hasLease()
                && group.leader()
                        .filter(leader -> leader.incarnation() == member.incarnation())
                        .isPresent();
    }

    private LeadEligibility assignOrderIfEligible(Member member, LeadEligibility eligibility, GroupState group) {
        boolean waits = eligibility.order() == LeadEligibility.NEVER && !eligibility.holdsBack(member.spec());
        return waits && !lacksLease(member, group) ? eligibility.withOrder(nextOrder()) : eligibility;
    }

    boolean lacksLease(Member member, GroupState group) {
        return group.leadNeedsLease() && !member.hasLease();
    }

    /** Returns an order larger than that of any earlier leader. */
    long nextOrder() {
        return tables.sequence().nextIncarnation();
    }

    private interface MemberAction {
        Result apply(Member member, ViewBuilder next);
    }

    private Result applyToMember(
            GroupKey key, String memberId, OptionalLong incarnation, ApplyContext context, MemberAction action) {
        GroupState group = tables.groups().get(key);
        Optional<Member> member =
                group == null ? Optional.empty() : group.members().find(memberId);
        if (group == null || member.isEmpty()) {
            return NOT_A_MEMBER;
        }
        if (!matches(member.get(), incarnation)) {
            return new Result.Refused(Refusal.OTHER_INCARNATION, member.get().incarnation());
        }
        ViewBuilder next = new ViewBuilder(tables, group, context);
        Result result = action.apply(member.get(), next);
        next.install();
        return result;
    }

    boolean matches(Member member, OptionalLong incarnation) {
        return incarnation.isEmpty() || incarnation.getAsLong() == member.incarnation();
    }

    /** Removes a member, and adds its successor if one is waiting. */
    private void end(Member member, LeaveReason reason, Evidence evidence, ViewBuilder next) {
        next.remove(member, reason, evidence);
        if (member.revocation() != null) {
            member.revocation()
                    .successor()
                    .filter(successor -> !lacksSeats(successor, next.group()))
                    .filter(successor ->
                            refusalByNamespace(successor, member, next).isEmpty())
                    .ifPresent(next::add);
        }
    }

    Result remove(Command.Remove remove, ApplyContext context) {
        Map<GroupKey, ViewBuilder> next = new LinkedHashMap<>();
        int removed = 0;
        for (Command.Removal target : remove.targets()) {
            GroupState group = tables.groups().get(target.group());
            Optional<Member> member = group == null
                    ? Optional.empty()
                    : group.members().find(target.memberId()).filter(there -> matches(there, target));
            if (group != null && member.isPresent()) {
                end(
                        member.get(),
                        target.reason(),
                        target.evidence(),
                        next.computeIfAbsent(target.group(), key -> new ViewBuilder(tables, group, context)));
                removed++;
            }
        }
        next.values().forEach(ViewBuilder::install);
        return new Result.Removed(removed);
    }

    /**
     * Returns whether the removal names this incarnation and epoch. Evidence from an older epoch does not count: the
     * current monitor may have confirmed the member since.
     */
    boolean matches(Member member, Command.Removal target) {
        return member.incarnation() == target.incarnation() && member.assignmentEpoch() == target.assignmentEpoch();
    }

    Result revokeSuspected(Command.RevokeSuspected command, ApplyContext context) {
        for (Command.SuspectedMember one : command.members()) {
            Result _ = applyToMember(
                    one.group(),
                    one.memberId(),
                    OptionalLong.of(one.incarnation()),
                    context,
                    (member, next) -> mayRevokeSuspected(member)
                            ? revoke(member, new Revocation(LeaveReason.CRASHED, Optional.empty()), next)
                            : new Result.Done());
        }
        return new Result.Done();
    }

    boolean mayRevokeSuspected(Member member) {
        return member.hasSeats() && member.revocation() == null;
    }

    /** Deletes an empty group. Its removal records stay, so that a late retry of a join can't bring a member back. */
    Result deleteGroup(Command.DeleteGroup delete, ApplyContext context) {
        return refusalOf(delete).orElseGet(() -> {
            tables.groups().drop(tables.groups().find(delete.group()).orElseThrow(), context);
            tables.drains().forget(delete.group());
            return new Result.Done();
        });
    }

    final Optional<Result> refusalOf(Command.DeleteGroup delete) {
        GroupState group = tables.groups().get(delete.group());
        if (group == null) {
            return Optional.of(new Result.Refused(Refusal.UNKNOWN_GROUP, 0));
        }
        if (group.members().size() > 0) {
            return Optional.of(
                    new Result.Refused(Refusal.GROUP_NOT_EMPTY, group.members().size()));
        }
        long awaited = tables.kept().of(delete.group()).stream()
                .filter(this::isAwaited)
                .count();
        return awaited > 0 ? Optional.of(new Result.Refused(Refusal.GROUP_AWAITS_MEMBERS, awaited)) : Optional.empty();
    }
}
