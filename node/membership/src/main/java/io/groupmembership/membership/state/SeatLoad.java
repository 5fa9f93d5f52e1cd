package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;

/** The heartbeats of all members with three seats: at most {@value GroupPolicy#MAX_SEAT_HEARTBEATS} a second. */
final class SeatLoad {
    /** Whole numbers, so that all nodes get the same sum, in any order. */
    private static final long PARTS = 1_000_000;

    private long parts;

    private static long partsOfMember(GroupPolicy policy) {
        return Member.THREE_SEATS.size() * PARTS * 1_000 / Math.max(1, policy.intervalMillis());
    }

    void add(Member member, GroupPolicy policy) {
        parts += member.hasSeats() ? partsOfMember(policy) : 0;
    }

    void remove(Member member, GroupPolicy policy) {
        parts -= member.hasSeats() ? partsOfMember(policy) : 0;
    }

    long heartbeats() {
        return parts / PARTS;
    }

    boolean isEmpty() {
        return parts == 0;
    }

    boolean hasRoomForMember(GroupPolicy policy) {
        return isAllowed(parts + partsOfMember(policy));
    }

    /** Whether the members of a group may have this policy instead of their present one. */
    boolean hasRoomFor(GroupState group, GroupPolicy policy) {
        long changed = parts;
        for (Member member : group.members().inOrder()) {
            changed -= member.hasSeats() ? partsOfMember(group.policy()) : 0;
            changed += SeatAssignment.getsSeats(member, policy) ? partsOfMember(policy) : 0;
        }
        return changed <= parts || isAllowed(changed);
    }

    private static boolean isAllowed(long sum) {
        return sum <= GroupPolicy.MAX_SEAT_HEARTBEATS * PARTS;
    }
}
