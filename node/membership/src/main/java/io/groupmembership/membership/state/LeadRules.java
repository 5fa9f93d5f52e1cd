package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Happening;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState.Applying;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How a chosen member, the heir, gets the lead.
 *
 * <p>The rule: a member's order is its token, so the heir never moves forward. The standbys ahead of it go to the back
 * instead; none of them has led with its order. The leader is only asked to yield, and keeps the lead until its agent
 * gives it up. So a wrong or late command costs a handover, but never makes two leaders.
 */
class LeadRules {
    private final Tables tables;

    LeadRules(Tables tables) {
        this.tables = tables;
    }

    Result move(Command.MoveLead move, Applying applying) {
        return resultIfUnchanged(move).orElseGet(() -> {
            GroupState group = tables.groups().find(move.group()).orElseThrow();
            Member leader = group.leads().orElseThrow();
            Member heir = group.members().find(move.memberId()).orElseThrow();
            NextView next = new NextView(tables, group, applying);
            if (heir.equals(leader)) {
                // an agent that has heard of the request hands over all the same
                next.amend(leader.leading(leader.eligibility().yielding(false)));
            } else {
                makeNext(heir, ahead(group, heir), next);
                if (move.now()) {
                    askToYield(leader, next);
                }
            }
            next.install();
            return done(group, heir);
        });
    }

    void makeNext(Member heir, List<Member> ahead, NextView next) {
        ahead.forEach(standby -> next.amend(sentBack(standby), Happening.PASSED_OVER));
    }

    void askToYield(Member leader, NextView next) {
        if (!leader.hasLease()) {
            next.amend(sentBack(leader), Happening.HANDED_OVER);
        } else if (!leader.eligibility().yields()) {
            next.amend(leader.leading(leader.eligibility().yielding(true)), Happening.ASKED_TO_YIELD);
        }
    }

    /** An agent asks for its new order itself, because the oldest ones would go on with their incarnation as token. */
    final Member sentBack(Member member) {
        long order = member.spec().hasAgent()
                ? LeadEligibility.NEVER
                : tables.numbers().nextIncarnation();
        return member.leading(member.eligibility().inOrder(order));
    }

    /** The result of a command that is refused or has no effect. */
    final Optional<Result> resultIfUnchanged(Command.MoveLead move) {
        GroupState group = tables.groups().get(move.group());
        Member heir =
                group == null ? null : group.members().find(move.memberId()).orElse(null);
        if (group == null || heir == null) {
            return refused(Refusal.NOT_A_MEMBER, 0);
        }
        if (heir.incarnation() != move.incarnation()) {
            return refused(Refusal.OTHER_INCARNATION, heir.incarnation());
        }
        if (!heir.isCandidate() || heir.isHeldBack()) {
            return refused(whyCannotLead(heir), 0);
        }
        Member leader = group.leads().orElseThrow();
        if (leader.leadOrder() != move.token()) {
            return refused(Refusal.NOT_LEADER, 0);
        }
        int ahead = ahead(group, heir).size();
        if (ahead > Command.MoveLead.MAX_PASSED) {
            return refused(Refusal.TOO_MANY_AHEAD, Command.MoveLead.MAX_PASSED);
        }
        boolean yields = leader.eligibility().yields();
        boolean changes;
        if (move.now()) {
            changes = heir.equals(leader) ? yields : ahead > 0 || !yields;
        } else {
            // while the leader yields, the line is as somebody has asked for
            changes = ahead > 0 && !yields;
        }
        return changes ? Optional.empty() : Optional.of(done(group, heir));
    }

    private static Refusal whyCannotLead(Member member) {
        if (member.revocation() != null) {
            return Refusal.REVOKED;
        }
        if (member.eligibility().drained()) {
            return Refusal.DRAINED;
        }
        return member.eligibility().unready() && member.isHeldBack() ? Refusal.NOT_READY : Refusal.NO_TOKEN;
    }

    /** The standbys that would lead before the heir; at most one more than the limit. */
    private static List<Member> ahead(GroupState group, Member heir) {
        long token = group.leads().orElseThrow().leadOrder();
        List<Member> ahead = new ArrayList<>();
        for (Member member : group.members().inOrder()) {
            // no order is smaller than its member's incarnation
            if (member.incarnation() >= heir.leadOrder() || ahead.size() > Command.MoveLead.MAX_PASSED) {
                break;
            }
            if (member.leadOrder() > token && member.leadOrder() < heir.leadOrder()) {
                ahead.add(member);
            }
        }
        return ahead;
    }

    private static Optional<Result> refused(Refusal reason, long number) {
        return Optional.of(new Result.Refused(reason, number));
    }

    private static Result done(GroupState group, Member heir) {
        return new Result.Amended(heir.incarnation(), group.view(), heir.eligibility());
    }
}
