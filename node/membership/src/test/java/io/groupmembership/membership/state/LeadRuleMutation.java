package io.groupmembership.membership.state;

import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.List;

/** A broken rule for moving the lead. */
public enum LeadRuleMutation {
    NONE,
    HEIR_MOVES_FORWARD,
    NOBODY_IS_PASSED_OVER,
    LEADER_IS_NOT_ASKED;

    LeadRules rules(Tables tables) {
        return new LeadRules(tables) {
            @Override
            void makeNext(Member transferee, List<Member> ahead, ViewBuilder next) {
                if (LeadRuleMutation.this == HEIR_MOVES_FORWARD && !ahead.isEmpty()) {
                    Member first = ahead.getFirst();
                    next.amend(sendToBack(first));
                    next.amend(
                            transferee.withEligibility(transferee.eligibility().withOrder(first.leadOrder())));
                } else if (LeadRuleMutation.this != NOBODY_IS_PASSED_OVER) {
                    super.makeNext(transferee, ahead, next);
                }
            }

            @Override
            void requestYield(Member leader, ViewBuilder next) {
                if (LeadRuleMutation.this == LEADER_IS_NOT_ASKED) {
                    next.amend(sendToBack(leader));
                } else {
                    super.requestYield(leader, next);
                }
            }
        };
    }
}
