package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState.Applying;
import io.groupmembership.membership.state.MembershipState.Tables;
import io.groupmembership.protocol.Limits;
import java.util.Optional;

/**
 * Sets a group's policy. If that changes the number of a member's seats, they all get a new epoch, so each monitor waits
 * until the earlier leases have expired. Only a new policy changes that number: {@code FormerLeases} relies on this.
 */
final class PolicyRule {
    static final Result TOO_MANY_HEARTBEATS =
            new Result.Refused(Refusal.TOO_MANY_HEARTBEATS, GroupPolicy.MAX_SEAT_HEARTBEATS);

    private final Tables tables;

    PolicyRule(Tables tables) {
        this.tables = tables;
    }

    Optional<Result> refusalOf(Command.PutPolicy put) {
        return tables.groups()
                .find(put.group())
                .filter(group -> put.policy().seats() != GroupPolicy.Seats.ONE
                        && !tables.groups().seatLoad().hasRoomFor(group, put.policy()))
                .map(_ -> TOO_MANY_HEARTBEATS);
    }

    Result put(Command.PutPolicy put, Applying applying) {
        Optional<GroupState> group = tables.groups().getOrNew(put.group(), applying);
        if (group.isEmpty()) {
            return new Result.Refused(Refusal.TOO_MANY_GROUPS, Limits.GROUPS);
        }
        return refusalOf(put).orElseGet(() -> {
            set(group.get(), put.policy(), applying);
            return new Result.Done();
        });
    }

    private void set(GroupState group, GroupPolicy policy, Applying applying) {
        tables.groups().enter(group, applying);
        GroupPolicy before = group.policy();
        // the default does not count as the group's own policy, so that a group that was reset to it may be dropped to
        // make room for others
        group.setOwnPolicy(Optional.of(policy).filter(own -> !own.equals(GroupPolicy.DEFAULT)));
        // first, because a new monitor counts the earlier leases from this event
        applying.events().policyChanged(group.key(), policy);
        for (Member member : group.members().toArray()) {
            Member changed = member.withLeaseOf(policy.forMember(member.spec()).leaseMillis());
            if (SeatAssignment.getsSeats(member, policy) == member.hasSeats()) {
                group.members().replace(changed);
            } else {
                changed = withOtherSeats(group.key(), changed);
                NodeRules.move(tables, group, member, changed, applying);
            }
            tables.groups().seatLoad().remove(member, before);
            tables.groups().seatLoad().add(changed, policy);
        }
    }

    private Member withOtherSeats(GroupKey group, Member member) {
        return member.hasSeats()
                ? member.assignedTo(member.monitorSlot())
                : SeatAssignment.seat(group, member, member.assignmentEpoch() + 1, tables.nodes());
    }
}
