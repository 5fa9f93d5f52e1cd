package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies the command that gives the lead to a chosen member, the transferee.
 *
 * <p>A member's order is its token, so the transferee never moves forward. The standbys ahead of it go to the back
 * instead; none of them has led with its order. The leader is only asked to yield, and keeps the lead until its agent
 * gives it up. So a wrong or late command costs a handover, but never makes two leaders.
 */
class LeadRules {
    private final Tables tables;

    LeadRules(Tables tables) {
        this.tables = tables;
    }

    Result move(Command.MoveLead move, ApplyContext context) {
        return resultIfUnchanged(move).orElseGet(() -> {
            GroupState group = tables.groups().find(move.group()).orElseThrow();
            Member leader = group.leader().orElseThrow();
            Member transferee = group.members().find(move.memberId()).orElseThrow();
            ViewBuilder next = new ViewBuilder(tables, group, context);
            if (transferee.equals(leader)) {
                // cancel the request to yield; an agent that has already seen it hands over anyway
                next.amend(leader.withEligibility(leader.eligibility().yielding(false)));
            } else {
                makeNext(transferee, ahead(group, transferee), next);
                if (move.now()) {
                    requestYield(leader, next);
                }
            }
            next.install();
            return done(group, transferee);
        });
    }

    void makeNext(Member transferee, List<Member> ahead, ViewBuilder next) {
        ahead.forEach(standby -> next.amend(sendToBack(standby), MemberChangeType.PASSED_OVER));
    }

    void requestYield(Member leader, ViewBuilder next) {
        if (!leader.hasLease()) {
            next.amend(sendToBack(leader), MemberChangeType.HANDED_OVER);
        } else if (!leader.eligibility().yields()) {
            next.amend(leader.withEligibility(leader.eligibility().yielding(true)), MemberChangeType.ASKED_TO_YIELD);
        }
    }

    /**
     * Returns the member without its place in line. One without an agent gets a new order at once. An agent must
     * request one, because the oldest agents would keep using their incarnation as the token.
     */
    final Member sendToBack(Member member) {
        long order = member.spec().hasAgent()
                ? LeadEligibility.NEVER
                : tables.sequence().nextIncarnation();
        return member.withEligibility(member.eligibility().withOrder(order));
    }

    /** Returns the result of a command that is refused or has no effect. */
    final Optional<Result> resultIfUnchanged(Command.MoveLead move) {
        GroupState group = tables.groups().get(move.group());
        Member transferee =
                group == null ? null : group.members().find(move.memberId()).orElse(null);
        if (group == null || transferee == null) {
            return refused(Refusal.NOT_A_MEMBER, 0);
        }
        if (transferee.incarnation() != move.incarnation()) {
            return refused(Refusal.OTHER_INCARNATION, transferee.incarnation());
        }
        if (!transferee.isCandidate() || transferee.isHeldBack()) {
            return refused(refusalReason(transferee), 0);
        }
        Member leader = group.leader().orElseThrow();
        if (leader.leadOrder() != move.token()) {
            return refused(Refusal.NOT_LEADER, 0);
        }
        int ahead = ahead(group, transferee).size();
        if (ahead > Command.MoveLead.MAX_PASSED) {
            return refused(Refusal.TOO_MANY_AHEAD, Command.MoveLead.MAX_PASSED);
        }
        boolean yields = leader.eligibility().yields();
        boolean changes;
        if (move.now()) {
            changes = transferee.equals(leader) ? yields : ahead > 0 || !yields;
        } else {
            // while the leader yields, keep the order that the handover's request has set
            changes = ahead > 0 && !yields;
        }
        return changes ? Optional.empty() : Optional.of(done(group, transferee));
    }

    private static Refusal refusalReason(Member member) {
        if (member.revocation() != null) {
            return Refusal.REVOKED;
        }
        if (member.eligibility().drained()) {
            return Refusal.DRAINED;
        }
        boolean isNotReady = member.isUnfit() || (member.eligibility().unready() && member.isHeldBack());
        return isNotReady ? Refusal.NOT_READY : Refusal.NO_TOKEN;
    }

    /** Returns the standbys that would lead before the transferee; at most one more than the limit. */
    private static List<Member> ahead(GroupState group, Member transferee) {
        long token = group.leader().orElseThrow().leadOrder();
        List<Member> ahead = new ArrayList<>();
        for (Member member : group.members().inOrder()) {
            // no order is smaller than its member's incarnation
            if (member.incarnation() >= transferee.leadOrder() || ahead.size() > Command.MoveLead.MAX_PASSED) {
                break;
            }
            if (member.leadOrder() > token && member.leadOrder() < transferee.leadOrder()) {
                ahead.add(member);
            }
        }
        return ahead;
    }

    private static Optional<Result> refused(Refusal reason, long number) {
        return Optional.of(new Result.Refused(reason, number));
    }

    private static Result done(GroupState group, Member transferee) {
        return new Result.Amended(transferee.incarnation(), group.view(), transferee.eligibility());
    }
}
