package io.groupmembership.membership;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.LeadPriority;
import io.groupmembership.protocol.PodRun;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One membership. Immutable: each change creates a new object, so a reader that copied references keeps a consistent
 * view.
 *
 * @param incarnation larger than that of every earlier join in the cluster
 * @param assignmentEpoch grows each time the member gets another monitor, or the monitor restarts
 * @param monitorSlot the slot of the monitoring node in {@code NodeTable}, or {@code NodeTable#NO_NODE}
 * @param longestLeaseMillis the longest lease that this incarnation was ever granted: a new monitor waits until it must
 *     have expired
 * @param unheardMoves how often in a row it was handed over without an answer; only commands from older nodes increase
 *     this, and only those nodes use it
 * @param revocation set if the membership will end when its lease expires
 * @param leading its eligibility for the lead; null in the usual case that it may lead in join order
 * @param seats seats 1 to 3; empty for a member with one monitor. The node of seat 1 counts as its monitor
 */
public record Member(
        MemberSpec spec,
        long incarnation,
        int assignmentEpoch,
        int monitorSlot,
        int longestLeaseMillis,
        int unheardMoves,
        @Nullable Revocation revocation,
        @Nullable LeadEligibility leading,
        List<Seat> seats) {
    /** The numbers of the seats of a member that has three. */
    public static final List<Integer> THREE_SEATS = List.of(1, 2, 3);

    private static final List<Integer> ONE_SEAT = List.of(SeatHeartbeats.ONLY_SEAT);

    /**
     * The place of one monitor.
     *
     * @param slot the slot of the node that holds the seat
     * @param epoch the member's assignment epoch when the node got it
     */
    public record Seat(int slot, int epoch) {}

    /** Creates a member for the history of views, without the data that only its monitor needs. */
    public Member(
            MemberSpec spec,
            long incarnation,
            int assignmentEpoch,
            int monitorSlot,
            @Nullable LeadEligibility leading) {
        this(spec, incarnation, assignmentEpoch, monitorSlot, 0, 0, null, leading, List.of());
    }

    public Member forHistory() {
        return new Member(spec, incarnation, assignmentEpoch, monitorSlot, leading);
    }

    /** Returns whether it is a standby that is out of line, and has not passed its own check since. */
    public boolean isUnfit() {
        return spec.hasStandbyCheck()
                && leadOrder() == LeadEligibility.NEVER
                && !eligibility().drained();
    }

    public boolean hasSeats() {
        return !seats.isEmpty();
    }

    public List<Integer> seatNumbers() {
        return hasSeats() ? THREE_SEATS : ONE_SEAT;
    }

    /**
     * Returns one of the member's seats.
     *
     * @param number one of its {@link #seatNumbers}
     */
    public Seat seat(int number) {
        return number == SeatHeartbeats.ONLY_SEAT ? new Seat(monitorSlot, assignmentEpoch) : seats.get(number - 1);
    }

    /** Returns the number of its seats that the node in this slot holds. */
    public int seatsAt(int slot) {
        return hasSeats()
                ? (int) seats.stream().filter(seat -> seat.slot() == slot).count()
                : monitorSlot == slot ? 1 : 0;
    }

    /** Returns the member with these seats. Its assignment epoch is the latest of theirs. */
    public Member withSeats(List<Seat> newSeats) {
        return new Member(
                spec,
                incarnation,
                newSeats.stream().mapToInt(Seat::epoch).max().orElseThrow(),
                newSeats.getFirst().slot(),
                longestLeaseMillis,
                0,
                revocation,
                leading,
                List.copyOf(newSeats));
    }

    /**
     * Returns a copy in which one of the three seats belongs to this node, in a new epoch. The other two seats keep
     * their epochs.
     */
    public Member withSeatAt(int number, int slot) {
        List<Seat> moved = new ArrayList<>(seats);
        moved.set(number - 1, new Seat(slot, assignmentEpoch + 1));
        return withSeats(moved);
    }

    /** Returns a copy with this single monitor, in a new epoch. */
    public Member assignedTo(int newMonitorSlot) {
        return assignedTo(newMonitorSlot, 0);
    }

    public Member assignedTo(int newMonitorSlot, int moves) {
        return new Member(
                spec,
                incarnation,
                assignmentEpoch + 1,
                newMonitorSlot,
                longestLeaseMillis,
                moves,
                revocation,
                leading,
                List.of());
    }

    public Member withLeaseOf(long millis) {
        return millis <= longestLeaseMillis
                ? this
                : new Member(
                        spec,
                        incarnation,
                        assignmentEpoch,
                        monitorSlot,
                        Math.toIntExact(millis),
                        unheardMoves,
                        revocation,
                        leading,
                        seats);
    }

    public Member revoked(Revocation newRevocation) {
        return new Member(
                spec,
                incarnation,
                assignmentEpoch,
                monitorSlot,
                longestLeaseMillis,
                unheardMoves,
                newRevocation,
                leading,
                seats);
    }

    /** Returns the same member with a new description. */
    public Member withSpec(MemberSpec newSpec) {
        return new Member(
                newSpec,
                incarnation,
                assignmentEpoch,
                monitorSlot,
                longestLeaseMillis,
                unheardMoves,
                revocation,
                leading,
                seats);
    }

    public Member withEligibility(LeadEligibility next) {
        boolean isDefault = !next.drained() && !next.unready() && !next.yields() && next.order() == incarnation;
        return new Member(
                spec,
                incarnation,
                assignmentEpoch,
                monitorSlot,
                longestLeaseMillis,
                unheardMoves,
                revocation,
                isDefault ? null : next,
                seats);
    }

    /** Returns {@code leading}, or the default eligibility if that is null. */
    public LeadEligibility eligibility() {
        return leading == null ? new LeadEligibility(false, false, incarnation) : leading;
    }

    /**
     * Returns the member's place in line, which is also its fencing token. The member with the smallest order leads,
     * and one with {@link LeadEligibility#NEVER} does not.
     */
    public long leadOrder() {
        return leading == null ? incarnation : leading.order();
    }

    /** Returns whether it must not lead. */
    public boolean isHeldBack() {
        return leading != null && leading.holdsBack(spec);
    }

    /** Returns whether it is in line for the lead, and not revoked. */
    public boolean isCandidate() {
        return leadOrder() != LeadEligibility.NEVER && revocation == null;
    }

    public int priority() {
        return LeadPriority.of(spec.metadata(LeadPriority.KEY).orElse(null));
    }

    /**
     * Returns whether the member itself knows when its membership is over: only confirmed heartbeats give it a lease.
     */
    public boolean hasLease() {
        return spec.mode() == HeartbeatMode.UDP;
    }

    /** Returns whether its pod is being deleted. Rules of the log must not read this, because older nodes ignore it. */
    public boolean isTerminating() {
        return spec.metadata(PodRun.TERMINATING).isPresent();
    }

    /** Returns whether it may get shards, if it asks for some. */
    public boolean mayGetShards() {
        return revocation == null && !eligibility().drained() && !eligibility().unready();
    }

    public String memberId() {
        return spec.memberId();
    }

    /**
     * A membership that ends as soon as its lease has expired. Its monitor no longer confirms it.
     *
     * @param reason the reason that the view without it will have
     * @param successor the member that joins in that view: another instance under the same id
     */
    public record Revocation(LeaveReason reason, Optional<MemberSpec> successor) {}
}
