package io.groupmembership.membership.lead;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Follows the priorities in one group, on the Raft leader.
 *
 * <ol>
 *   <li>The standby with the highest priority is kept next in line. Among equals, the line stays as it is.
 *   <li>If the policy preempts, that standby gets the lead once it has outranked the same leader for 30 s.
 *   <li>Each such move doubles the wait, up to 16 minutes, so that a member that fails as leader does not interrupt the
 *       others all the time. After an hour without one, it is 30 s again.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public class LeadPlanner {
    public static final long FIRST_WAIT_NANOS = 30_000_000_000L;
    private static final int MAX_DOUBLINGS = 5;
    private static final long MEMORY_NANOS = 3_600_000_000_000L;
    private static final long REPEAT_NANOS = 1_000_000_000;

    /** By orders, because a member gets a new one each time that it could not lead. */
    private record Contest(long token, long order) {}

    private Optional<Contest> contest = Optional.empty();
    private long contestEndsNanos;
    private long preemptedToken;
    private long preemptedNanos;
    private int doublings;
    private boolean hasPriorities;
    private Optional<Command.MoveLead> last = Optional.empty();
    private OptionalLong dueNanos = OptionalLong.empty();

    /** Call this after each change, and when it {@link #isDue}. */
    public Optional<Command.MoveLead> plan(GroupView view, long nowNanos) {
        doublings = nowNanos - preemptedNanos < MEMORY_NANOS ? doublings : 0;
        hasPriorities = view.members().stream().anyMatch(member -> member.priority() != 0);
        Optional<Contest> before = contest;
        contest = Optional.empty();
        Optional<Command.MoveLead> move = LeadEligibility.leads(view.members())
                .filter(leader -> hasPriorities && !leader.eligibility().yields())
                .flatMap(leader -> plan(view, leader, before, nowNanos));
        if (move.isPresent() && move.equals(last) && !isDue(nowNanos)) {
            return Optional.empty();
        }
        last = move;
        if (move.isPresent()) {
            dueNanos = OptionalLong.of(nowNanos + REPEAT_NANOS);
        } else {
            dueNanos = contest.isPresent() ? OptionalLong.of(contestEndsNanos) : OptionalLong.empty();
        }
        return move;
    }

    private Optional<Command.MoveLead> plan(GroupView view, Member leader, Optional<Contest> before, long nowNanos) {
        long token = leader.leadOrder();
        Member best = null;
        int highest = Integer.MIN_VALUE;
        for (Member member : view.members()) {
            int priority = member.isCandidate() && member.leadOrder() > token ? member.priority() : Integer.MIN_VALUE;
            if (priority > highest || (priority == highest && best != null && member.leadOrder() < best.leadOrder())) {
                best = member;
                highest = priority;
            }
        }
        if (best == null) {
            return Optional.empty();
        }
        long order = best.leadOrder();
        List<Member> ahead = view.members().stream()
                .filter(member -> member.leadOrder() > token && member.leadOrder() < order)
                .toList();
        if (ahead.size() > Command.MoveLead.MAX_PASSED) {
            return Optional.empty();
        }
        boolean now = view.policy().preempts()
                && highest > leader.priority()
                && hasWaited(new Contest(token, order), before, nowNanos);
        return now || ahead.stream().anyMatch(Member::isCandidate)
                ? Optional.of(new Command.MoveLead(view.group(), token, best.memberId(), best.incarnation(), now))
                : Optional.empty();
    }

    private boolean hasWaited(Contest present, Optional<Contest> before, long nowNanos) {
        contest = Optional.of(present);
        if (!contest.equals(before)) {
            contestEndsNanos = nowNanos + waitNanos();
        }
        boolean isOver = nowNanos - contestEndsNanos >= 0;
        if (isOver && preemptedToken != present.token) {
            preemptedToken = present.token;
            preemptedNanos = nowNanos;
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        }
        return isOver;
    }

    protected long waitNanos() {
        return FIRST_WAIT_NANOS << doublings;
    }

    /** Whether a proposal may have been lost, or a wait is over. */
    public boolean isDue(long nowNanos) {
        return dueNanos.isPresent() && nowNanos - dueNanos.getAsLong() >= 0;
    }

    /** Whether a new planner would do the same, and nothing until a member has a priority. */
    public boolean isIdle() {
        return !hasPriorities && doublings == 0;
    }
}
