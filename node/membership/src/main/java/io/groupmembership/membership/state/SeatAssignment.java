package io.groupmembership.membership.state;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses the nodes for a member's three seats.
 *
 * <p>A seat goes to the live node that has the fewest seats of this member, and among those to the one that
 * {@link MonitorAssignment} prefers. So three live nodes hold one seat each, and fewer hold several. A seat moves only
 * if it has to, because its new holder has to wait before it may report anything.
 */
final class SeatAssignment {
    private SeatAssignment() {}

    /**
     * Returns whether a member has three seats under a new policy. A revoked one keeps its seats: their reports must
     * stay true.
     */
    static boolean getsSeats(Member member, GroupPolicy policy) {
        return member.revocation() == null ? policy.wantsSeatsFor(member.spec()) : member.hasSeats();
    }

    /** Returns the member with three new seats, all in this epoch. */
    static Member seat(GroupKey group, Member member, int epoch, NodeTable nodes) {
        List<Member.Seat> seats = new ArrayList<>();
        while (seats.size() < Member.THREE_SEATS.size()) {
            seats.add(new Member.Seat(choose(MonitorAssignment.memberHash(group, member.spec()), seats, nodes), epoch));
        }
        return member.withSeats(seats);
    }

    /** Moves the seats that have no live node. */
    static Member withLiveNodes(GroupKey group, Member member, NodeTable nodes) {
        Member moved = member;
        for (int number : Member.THREE_SEATS) {
            int slot = member.seat(number).slot();
            if (slot == NodeTable.NO_NODE || !nodes.isLive(slot)) {
                moved = moved.withSeatAt(
                        number, choose(MonitorAssignment.memberHash(group, member.spec()), moved.seats(), nodes));
            }
        }
        return moved;
    }

    /**
     * Gives a node without a seat one from a node that has several. The newest seat moves, because its holder may still
     * be waiting for earlier leases anyway.
     */
    static Member sharedWith(int slot, Member member) {
        return Member.THREE_SEATS.stream()
                .filter(number -> member.seatsAt(slot) == 0
                        && member.seatsAt(member.seat(number).slot()) > 1)
                .max(Comparator.comparingInt(number -> member.seat(number).epoch()))
                .map(number -> member.withSeatAt(number, slot))
                .orElse(member);
    }

    /** Gives the seats of this node new epochs. */
    static Member renewedAt(int slot, Member member) {
        Member renewed = member;
        for (int number : Member.THREE_SEATS) {
            if (member.seat(number).slot() == slot) {
                renewed = renewed.withSeatAt(number, slot);
            }
        }
        return renewed;
    }

    private static int choose(long memberHash, List<Member.Seat> seats, NodeTable nodes) {
        int best = NodeTable.NO_NODE;
        long fewest = Long.MAX_VALUE;
        for (int slot = 0; slot < nodes.slots(); slot++) {
            long held = nodes.isLive(slot) ? count(seats, slot) : -1;
            if (held >= 0
                    && (held < fewest
                            || (held == fewest
                                    && MonitorAssignment.prefers(memberHash, nodes.hash(slot), nodes.hash(best))))) {
                best = slot;
                fewest = held;
            }
        }
        return best;
    }

    private static long count(List<Member.Seat> seats, int slot) {
        return seats.stream().filter(seat -> seat.slot() == slot).count();
    }
}
