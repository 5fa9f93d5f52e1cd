package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;

/**
 * Counts the heartbeats of all members with three seats, and limits them to {@value GroupPolicy#MAX_SEAT_HEARTBEATS} a
 * second.
 */
final class SeatHeartbeatBudget {
    /**
     * The number of parts in one heartbeat per second. Rates are counted in whole parts, so that all nodes get the same
     * sum in any order.
     */
    static final long PARTS = 1_000_000;

    private long parts;
    private boolean keepsReserve;

    /** From now on, members that also work with one seat leave {@value GroupPolicy#RESERVED_SEAT_HEARTBEATS} free. */
    void keepReserve() {
        keepsReserve = true;
    }

    static long partsOfMember(GroupPolicy policy) {
        return Member.THREE_SEATS.size() * PARTS * 1_000 / Math.max(1, policy.intervalMillis());
    }

    void add(GroupState group, Member member, GroupPolicy policy) {
        count(group, member.hasSeats() ? partsOfMember(policy) : 0);
    }

    void remove(GroupState group, Member member, GroupPolicy policy) {
        count(group, member.hasSeats() ? -partsOfMember(policy) : 0);
    }

    private void count(GroupState group, long more) {
        parts += more;
        group.addHeartbeatParts(more);
    }

    long heartbeats() {
        return parts / PARTS;
    }

    boolean isEmpty() {
        return parts == 0;
    }

    boolean hasRoomForMember(GroupPolicy policy) {
        return isAllowed(parts + partsOfMember(policy), policy);
    }

    /** Returns how many more parts the members of a group would have with this policy instead of their current one. */
    static long growth(GroupState group, GroupPolicy policy) {
        long changed = -group.heartbeatParts();
        for (Member member : group.members().inOrder()) {
            changed += SeatAssignment.getsSeats(member, policy) ? partsOfMember(policy) : 0;
        }
        return changed;
    }

    boolean hasRoomFor(long more, GroupPolicy policy) {
        return more <= 0 || isAllowed(parts + more, policy);
    }

    private boolean isAllowed(long sum, GroupPolicy policy) {
        boolean yields = keepsReserve && policy.seats() == GroupPolicy.Seats.THREE_IF_ROOM;
        return sum <= (GroupPolicy.MAX_SEAT_HEARTBEATS - (yields ? GroupPolicy.RESERVED_SEAT_HEARTBEATS : 0)) * PARTS;
    }
}
