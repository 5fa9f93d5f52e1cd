package io.groupmembership.membership;

import java.util.Optional;

/**
 * Whether a member may lead its group. Most members don't need this record: they may lead, in the order of their joins.
 *
 * <p>A member is <em>held back</em> if it must not lead, for example because it is drained. A leader that is held back
 * keeps the lead until its agent gives it back, because its application must know first. A member that may lead again
 * goes last, with a new order, so that the orders of successive leaders only grow.
 *
 * @param drained whether an operator has drained it: it gets no more work
 * @param unready whether its application is not ready for work
 * @param order the member with the smallest order leads; with {@link #NEVER} it never leads
 * @param yields whether it was asked to hand over the lead that it has with this order
 */
public record LeadEligibility(boolean drained, boolean unready, long order, boolean yields) {
    public static final long NEVER = 0;

    /** The eligibility of a member that joins before its application is ready. */
    public static final LeadEligibility NOT_READY = new LeadEligibility(false, true, NEVER);

    /** The eligibility of a member that may get work, but must not lead. */
    public static final LeadEligibility FOLLOWER_ONLY = new LeadEligibility(false, false, NEVER);

    public LeadEligibility(boolean drained, boolean unready, long order) {
        this(drained, unready, order, false);
    }

    /** Returns the leading member, given the members in join order. */
    public static Optional<Member> findLeader(Iterable<Member> members) {
        Member smallest = null;
        for (Member member : members) {
            if (smallest != null && smallest.leadOrder() < member.incarnation()) {
                // no order is smaller than its member's incarnation, and incarnations grow from here on
                break;
            }
            if (member.leadOrder() != NEVER && (smallest == null || member.leadOrder() < smallest.leadOrder())) {
                smallest = member;
            }
        }
        return Optional.ofNullable(smallest);
    }

    /** Returns whether the member must not lead. A standby's application gets ready only after it has the lead. */
    public boolean holdsBack(MemberSpec member) {
        return drained || member.isPodWithoutAgent() || (unready && !member.standsBy());
    }

    public LeadEligibility withOrder(long newOrder) {
        return new LeadEligibility(drained, unready, newOrder);
    }

    public LeadEligibility with(boolean isDrained, boolean isUnready) {
        return new LeadEligibility(isDrained, isUnready, order, yields);
    }

    public LeadEligibility yielding(boolean isAsked) {
        return new LeadEligibility(drained, unready, order, isAsked);
    }
}
