package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A report that has been applied or overtaken makes no member ready, and puts none in line. */
final class ReplayCheck {

    private final Map<Long, Long> highestNumbers = new HashMap<>();
    private long checkedIndex = -1;

    /** Returns the check to run once the entry is applied. Only the first node that applies it is checked. */
    Runnable before(MembershipState state, LogEntry entry, long index) {
        List<CommandRequest> requests = entry.batch().requests();
        if (index <= checkedIndex
                || requests.size() != 1
                || !(requests.getFirst().command() instanceof Command.Amend amend)
                || amend.number().isEmpty()) {
            return () -> {};
        }
        checkedIndex = index;
        long number = amend.number().getAsLong();
        long incarnation = amend.incarnation().orElseThrow();
        boolean isStale = number <= highestNumbers.getOrDefault(incarnation, 0L);
        highestNumbers.merge(incarnation, number, Math::max);
        Optional<Member> before = state.member(amend.group(), amend.memberId());
        return () -> state.member(amend.group(), amend.memberId())
                .filter(after -> isStale && hasGained(before.orElseThrow(), after))
                .ifPresent(after -> {
                    throw new Violation("replay: " + amend + " has taken effect after a later report");
                });
    }

    private static boolean hasGained(Member before, Member after) {
        return after.leadOrder() > before.leadOrder()
                || (before.eligibility().unready() && !after.eligibility().unready());
    }
}
