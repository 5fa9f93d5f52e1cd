package io.groupmembership.membership.state;

import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.List;

/** A broken rule for moving the lead. */
public enum LeadMistake {
    NONE,
    HEIR_MOVES_FORWARD,
    NOBODY_IS_PASSED_OVER,
    LEADER_IS_NOT_ASKED;

    LeadRules rules(Tables tables) {
        return new LeadRules(tables) {
            @Override
            void makeNext(Member heir, List<Member> ahead, NextView next) {
                if (LeadMistake.this == HEIR_MOVES_FORWARD && !ahead.isEmpty()) {
                    Member first = ahead.getFirst();
                    next.amend(sentBack(first));
                    next.amend(heir.leading(heir.eligibility().inOrder(first.leadOrder())));
                } else if (LeadMistake.this != NOBODY_IS_PASSED_OVER) {
                    super.makeNext(heir, ahead, next);
                }
            }

            @Override
            void askToYield(Member leader, NextView next) {
                if (LeadMistake.this == LEADER_IS_NOT_ASKED) {
                    next.amend(sentBack(leader));
                } else {
                    super.askToYield(leader, next);
                }
            }
        };
    }
}
