package io.groupmembership.membership;

import io.groupmembership.protocol.HeartbeatMode;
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
 * @param leading null for a member that leads when its turn comes
 */
public record Member(
        MemberSpec spec,
        long incarnation,
        int assignmentEpoch,
        int monitorSlot,
        int longestLeaseMillis,
        int unheardMoves,
        @Nullable Revocation revocation,
        @Nullable LeadEligibility leading) {
    /** A member in the history of views, without the data that only its monitor needs. */
    public Member(
            MemberSpec spec,
            long incarnation,
            int assignmentEpoch,
            int monitorSlot,
            @Nullable LeadEligibility leading) {
        this(spec, incarnation, assignmentEpoch, monitorSlot, 0, 0, null, leading);
    }

    public Member inHistory() {
        return new Member(spec, incarnation, assignmentEpoch, monitorSlot, leading);
    }

    public Member assignedTo(int newMonitorSlot) {
        return assignedTo(newMonitorSlot, 0);
    }

    public Member assignedTo(int newMonitorSlot, int moves) {
        return new Member(
                spec, incarnation, assignmentEpoch + 1, newMonitorSlot, longestLeaseMillis, moves, revocation, leading);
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
                        leading);
    }

    public Member revoked(Revocation why) {
        return new Member(
                spec, incarnation, assignmentEpoch, monitorSlot, longestLeaseMillis, unheardMoves, why, leading);
    }

    /** The same member with a new description. */
    public Member as(MemberSpec newSpec) {
        return new Member(
                newSpec,
                incarnation,
                assignmentEpoch,
                monitorSlot,
                longestLeaseMillis,
                unheardMoves,
                revocation,
                leading);
    }

    public Member leading(LeadEligibility next) {
        boolean usual = !next.drained() && !next.unready() && next.order() == incarnation;
        return new Member(
                spec,
                incarnation,
                assignmentEpoch,
                monitorSlot,
                longestLeaseMillis,
                unheardMoves,
                revocation,
                usual ? null : next);
    }

    /** Like {@code leading}, but never null, for rules. */
    public LeadEligibility orUsual() {
        return leading == null ? new LeadEligibility(false, false, incarnation) : leading;
    }

    /** The member with the smallest order leads; with {@link LeadEligibility#NEVER} it never leads. */
    public long leadOrder() {
        return leading == null ? incarnation : leading.order();
    }

    /** Whether it must not lead. */
    public boolean isHeldBack() {
        return leading != null && leading.holdsBack(spec);
    }

    /** Whether the member itself knows when its membership is over: only confirmed heartbeats give it a lease. */
    public boolean hasLease() {
        return spec.mode() == HeartbeatMode.UDP;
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
