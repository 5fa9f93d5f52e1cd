package io.groupmembership.membership.lead;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides on the request of an old agent to give up the lead. Such a request names no token, so it may belong to an
 * earlier term of the member. And the agent may send it before its application's last "you lead" has expired.
 *
 * <p>The request counts only if the member leads, and has been held back for a whole lease without a break. An agent
 * that learned of the hold-back in time has promised nothing since, and what it promised before has expired.
 *
 * <p>Each node has its own object, which follows the views that the node applies. If it has not seen the hold-back
 * begin, it counts from the first request. It keeps one entry for each group at most. Not thread-safe.
 */
public class LegacyHandovers {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** What to do with the request. */
    public sealed interface Decision {
        /** The request is out of date: answer it, and change nothing. */
        record Ignore() implements Decision {}

        /** Decide again after this time. */
        record Wait(long nanos) implements Decision {}

        /** Take this token away. */
        record GiveUp(long token) implements Decision {}
    }

    private record HeldBack(long token, long sinceNanos) {}

    private final Map<GroupKey, HeldBack> leaders = new HashMap<>();

    /**
     * Tracks since when the leader is held back. Call this for each view. One log entry may end a hold-back and begin
     * another, and only its changes show that break.
     *
     * @param state includes the change, and perhaps later ones
     */
    public void onViewChanged(MembershipState state, ViewChange change, long nowNanos) {
        if (change.amended().stream()
                .anyMatch(member -> !member.isHeldBack() && change.leader().equals(Optional.of(member.memberId())))) {
            leaders.remove(change.group());
        }
        GroupKey group = change.group();
        state.leader(group)
                .filter(Member::isHeldBack)
                .ifPresentOrElse(leader -> trackHoldBack(group, leader, nowNanos), () -> leaders.remove(group));
    }

    /** Call this if the node has skipped views, as with a snapshot. */
    public void forgetAll() {
        leaders.clear();
    }

    /**
     * Decides on one request.
     *
     * @param member the member, read from a state that includes everything acknowledged before the request
     */
    public Decision decide(GroupKey group, Member member, long nowNanos) {
        // only a leader with a lease keeps its order while it is held back
        if (!member.isHeldBack() || member.leadOrder() == LeadEligibility.NEVER) {
            return new Decision.Ignore();
        }
        long leftNanos =
                trackHoldBack(group, member, nowNanos) + member.longestLeaseMillis() * NANOS_PER_MILLI - nowNanos;
        return leftNanos > 0 ? new Decision.Wait(leftNanos) : new Decision.GiveUp(member.leadOrder());
    }

    private long trackHoldBack(GroupKey group, Member leader, long nowNanos) {
        HeldBack known = leaders.get(group);
        if (known == null || known.token != leader.leadOrder()) {
            known = new HeldBack(leader.leadOrder(), nowNanos);
            leaders.put(group, known);
        }
        return known.sinceNanos;
    }
}
