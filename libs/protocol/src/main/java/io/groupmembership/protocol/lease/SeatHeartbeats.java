package io.groupmembership.protocol.lease;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The member's side of all its seats. A seat is the place of one monitor. A member has either seat 0, or seats 1 to 3.
 *
 * <p>The rule: each seat has a {@link MemberHeartbeat} of its own, with its own order and deadline. The lease lasts as
 * long as that of seat 0, or as those of two other seats, whichever is later. Nodes remove a member with three seats
 * only after two of them have ended. That leaves one deadline, which is not enough.
 *
 * <p>Not thread-safe.
 */
public class SeatHeartbeats {
    /** The seat of a member with one monitor. */
    public static final int ONLY_SEAT = 0;

    public static final int LAST_SEAT = 3;

    private final List<MemberHeartbeat> seats;

    public SeatHeartbeats(Supplier<MemberHeartbeat> ofSeat) {
        seats = Stream.generate(ofSeat).limit(LAST_SEAT + 1).toList();
    }

    public MemberHeartbeat seat(int number) {
        return seats.get(number);
    }

    /** Adopts this incarnation; false if the present or an earlier one is the same or greater. */
    public boolean adopt(long incarnation) {
        boolean adopted = false;
        for (MemberHeartbeat seat : seats) {
            adopted |= seat.adopt(incarnation);
        }
        return adopted;
    }

    /** The present incarnation, 0 before the first. */
    public long incarnation() {
        return seat(ONLY_SEAT).incarnation();
    }

    /** Ends the membership: answers nothing until the next incarnation is adopted. */
    public void end() {
        seats.forEach(MemberHeartbeat::end);
    }

    /** Whether this is the present incarnation, and has not ended. */
    public boolean holds(long incarnation) {
        return seat(ONLY_SEAT).holds(incarnation);
    }

    /** Whether the process may act as a member. */
    public boolean isValid(long nowNanos) {
        return leftNanos(nowNanos) > 0;
    }

    /** The remaining time for which it may act as a member; not positive if it may not. */
    public long leftNanos(long nowNanos) {
        long first = seat(1).leftNanos(nowNanos);
        long second = seat(2).leftNanos(nowNanos);
        long third = seat(3).leftNanos(nowNanos);
        long median = Math.max(Math.min(first, second), Math.min(Math.max(first, second), third));
        return Math.max(seat(ONLY_SEAT).leftNanos(nowNanos), median);
    }
}
