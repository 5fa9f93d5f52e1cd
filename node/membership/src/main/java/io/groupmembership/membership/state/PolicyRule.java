package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.NamespaceLimit;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Sets a group's policy. If that changes the number of a member's seats, they all get a new epoch, so each monitor
 * waits until the earlier leases have expired. Only a new policy changes that number: {@code OldPolicyLeases} relies on
 * this.
 */
final class PolicyRule {
    static final Result TOO_MANY_HEARTBEATS =
            new Result.Refused(Refusal.TOO_MANY_HEARTBEATS, GroupPolicy.MAX_SEAT_HEARTBEATS);

    private final Tables tables;

    PolicyRule(Tables tables) {
        this.tables = tables;
    }

    Optional<Result> refusalOf(Command.PutPolicy put) {
        String namespace = put.group().namespace();
        GroupState group = tables.groups().get(put.group());
        if (group == null || group.isBlank()) {
            return tables.namespaces()
                    .refusalOf(namespace, NamespaceLimit.GROUPS, put.policy().equals(GroupPolicy.DEFAULT) ? 0 : 1);
        }
        long more = put.policy().seats() == GroupPolicy.Seats.ONE ? 0 : SeatHeartbeatBudget.growth(group, put.policy());
        return tables.namespaces()
                .refusalOf(namespace, NamespaceLimit.HEARTBEATS, more)
                .or(() -> tables.groups().seatLoad().hasRoomFor(more, put.policy())
                        ? Optional.empty()
                        : Optional.of(TOO_MANY_HEARTBEATS));
    }

    Result put(Command.PutPolicy put, ApplyContext context) {
        Optional<GroupState> group = tables.groups().getOrNew(put.group(), context);
        if (group.isEmpty()) {
            return new Result.Refused(Refusal.TOO_MANY_GROUPS, Limits.GROUPS);
        }
        return refusalOf(put).orElseGet(() -> {
            set(group.get(), put.policy(), context);
            return new Result.Done();
        });
    }

    private void set(GroupState group, GroupPolicy policy, ApplyContext context) {
        tables.groups().addIfAbsent(group, context);
        GroupPolicy before = group.policy();
        // the default does not count as the group's own policy, so that a group that was reset to it may be dropped to
        // make room for others
        group.setOwnPolicy(Optional.of(policy).filter(own -> !own.equals(GroupPolicy.DEFAULT)));
        Member[] members = group.members().toArray();
        if (!before.equals(policy) || !Arrays.stream(members).allMatch(member -> follows(member, policy))) {
            apply(group, members, before, context);
        }
        group.updateUsage(tables.namespaces());
    }

    /** Whether the policy would change nothing about the member. It may have joined when there was no room for seats. */
    private static boolean follows(Member member, GroupPolicy policy) {
        return SeatAssignment.getsSeats(member, policy) == member.hasSeats()
                && member.longestLeaseMillis()
                        >= policy.forMember(member.spec()).leaseMillis();
    }

    private void apply(GroupState group, Member[] members, GroupPolicy before, ApplyContext context) {
        GroupPolicy policy = group.policy();
        // this event comes before the assignments, because a new monitor times the earlier leases from it
        context.events().onPolicyChanged(group.key(), policy);
        for (Member member : members) {
            Member changed = member.withLeaseOf(policy.forMember(member.spec()).leaseMillis());
            if (SeatAssignment.getsSeats(member, policy) == member.hasSeats()) {
                group.members().replace(changed);
            } else {
                changed = withOtherSeats(group.key(), changed);
                NodeRules.move(tables, group, member, changed, context);
            }
            tables.groups().seatLoad().remove(group, member, before);
            tables.groups().seatLoad().add(group, changed, policy);
        }
        if (policy.outlasts() != before.outlasts()) {
            context.events()
                    .onOwnStateChanged(
                            group.key(),
                            Arrays.stream(members).map(Member::incarnation).collect(Collectors.toSet()),
                            tables.sequence().of(context.logIndex()));
        }
    }

    private Member withOtherSeats(GroupKey group, Member member) {
        return member.hasSeats()
                ? member.assignedTo(member.monitorSlot())
                : SeatAssignment.seat(group, member, member.assignmentEpoch() + 1, tables.nodes());
    }
}
