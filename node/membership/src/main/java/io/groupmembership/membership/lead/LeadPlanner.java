package io.groupmembership.membership.lead;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.availability.HeirCheck;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Follows the priorities in one group, on the Raft leader.
 *
 * <ol>
 *   <li>The standby with the highest priority is kept next in line, unless {@link HeirCheck} finds it unavailable. Among
 *       equals, the line stays as it is.
 *   <li>If the policy preempts, that standby gets the lead once it has outranked the same leader for 30 s.
 *   <li>Each such move doubles the wait, up to 16 minutes, so that a member that fails as leader does not interrupt the
 *       others all the time. After an hour without one, it is 30 s again.
 *   <li>While leaders fail ({@link FailingLeaders}), nothing moves, so that every member gets its turn.
 *   <li>There is at most one move a second, and 20 members a second are passed over, because each asks for a new token.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public class LeadPlanner {
    public static final long FIRST_WAIT_NANOS = 30_000_000_000L;
    private static final int MAX_DOUBLINGS = 5;
    private static final long MEMORY_NANOS = 3_600_000_000_000L;
    private static final long PAUSE_NANOS = 1_000_000_000;
    private static final long NANOS_FOR_EACH_PASSED = 50_000_000;

    /** By orders, because a member gets a new one each time that it could not lead. */
    private record Contest(long token, long order) {}

    private final HeirCheck heirs;
    private final FailingLeaders leaders = new FailingLeaders();
    private Optional<Contest> contest = Optional.empty();
    private long contestEndsNanos;
    private long preemptedToken;
    private long preemptedNanos;
    private int doublings;
    private boolean hasPriorities;
    private boolean awaitsAnswer;
    private OptionalLong recheckNanos = OptionalLong.empty();
    private OptionalLong pauseEndsNanos = OptionalLong.empty();

    public LeadPlanner(HeirCheck heirs) {
        this.heirs = heirs;
    }

    /** Call this after each change, and when it {@link #isDue}. */
    public Optional<Command.MoveLead> plan(GroupView view, long nowNanos) {
        doublings = nowNanos - preemptedNanos < MEMORY_NANOS ? doublings : 0;
        hasPriorities = view.members().stream().anyMatch(member -> member.priority() != 0);
        pauseEndsNanos = isPaused(nowNanos) ? pauseEndsNanos : OptionalLong.empty();
        Optional<Contest> before = contest;
        contest = Optional.empty();
        Optional<Member> leader = LeadEligibility.leads(view.members());
        leader.ifPresent(one -> leaders.saw(one, nowNanos));
        if (hasPriorities && leaders.fail() && !isPaused(nowNanos)) {
            pauseEndsNanos = OptionalLong.of(nowNanos + PAUSE_NANOS);
        }
        awaitsAnswer = false;
        recheckNanos = OptionalLong.empty();
        Optional<Command.MoveLead> move = leader.filter(
                        one -> hasPriorities && !one.eligibility().yields())
                .flatMap(one -> plan(view, one, before, nowNanos));
        if (!awaitsAnswer) {
            heirs.planned(nowNanos);
        }
        return move;
    }

    private boolean isPaused(long nowNanos) {
        return pauseEndsNanos.isPresent() && nowNanos - pauseEndsNanos.getAsLong() < 0;
    }

    private Optional<Command.MoveLead> plan(GroupView view, Member leader, Optional<Contest> before, long nowNanos) {
        long token = leader.leadOrder();
        Member best = null;
        int highest = Integer.MIN_VALUE;
        for (Member member : view.members()) {
            int priority = member.isCandidate() && member.leadOrder() > token ? member.priority() : Integer.MIN_VALUE;
            if (priority > highest || (priority == highest && best != null && member.leadOrder() < best.leadOrder())) {
                if (heirs.isKnownUnavailable(member, nowNanos)) {
                    recheckNanos = OptionalLong.of(nowNanos + PAUSE_NANOS);
                } else {
                    best = member;
                    highest = priority;
                }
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
                && !leader.isTerminating()
                && hasWaited(new Contest(token, order), before, nowNanos);
        // one that is ahead only because it is silent stays there, so that members that crash together cause one view
        int priority = highest;
        if (isPaused(nowNanos)
                || !(now || ahead.stream().anyMatch(one -> one.isCandidate() && one.priority() < priority))) {
            return Optional.empty();
        }
        awaitsAnswer = heirs.check(best, nowNanos) == HeirCheck.Verdict.PENDING;
        if (!heirs.hasAnswered(best)) {
            recheckNanos = OptionalLong.of(nowNanos + PAUSE_NANOS);
            return Optional.empty();
        }
        if (now && preemptedToken != token) {
            preemptedToken = token;
            preemptedNanos = nowNanos;
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        }
        pauseEndsNanos = OptionalLong.of(nowNanos + Math.max(PAUSE_NANOS, ahead.size() * NANOS_FOR_EACH_PASSED));
        return Optional.of(new Command.MoveLead(view.group(), token, best.memberId(), best.incarnation(), now));
    }

    private boolean hasWaited(Contest present, Optional<Contest> before, long nowNanos) {
        contest = Optional.of(present);
        if (!contest.equals(before)) {
            contestEndsNanos = nowNanos + waitNanos();
        }
        return nowNanos - contestEndsNanos >= 0;
    }

    protected long waitNanos() {
        return FIRST_WAIT_NANOS << doublings;
    }

    /** Whether a pause or a wait is over. A proposal that was lost is repeated then. */
    public boolean isDue(long nowNanos) {
        if (recheckNanos.isPresent() && nowNanos - recheckNanos.getAsLong() >= 0) {
            return true;
        }
        return pauseEndsNanos.isPresent()
                ? !isPaused(nowNanos)
                : contest.isPresent() && nowNanos - contestEndsNanos >= 0;
    }

    /** Whether a new planner would do the same, and nothing until a member has a priority. */
    public boolean isIdle() {
        return !hasPriorities && doublings == 0;
    }
}
