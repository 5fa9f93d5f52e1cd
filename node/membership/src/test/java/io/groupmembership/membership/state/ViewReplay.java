package io.groupmembership.membership.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeadEligibility;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ViewChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A watcher that rebuilds views from their changes: it first removes the members that left, and then adds those that
 * joined.
 */
final class ViewReplay {
    /** One group as the watcher has it. */
    static final class Seen {
        long view;
        final List<Long> incarnations = new ArrayList<>();
        final Map<Long, String> ids = new HashMap<>();
        final Map<Long, Long> leadOrders = new HashMap<>();
    }

    private final Map<GroupKey, Seen> groups = new HashMap<>();
    private long floor;

    Seen of(GroupKey group) {
        return groups.computeIfAbsent(group, key -> {
            Seen seen = new Seen();
            seen.view = floor;
            return seen;
        });
    }

    /** New groups continue after the last view of every group that was deleted. */
    void forget(GroupKey group) {
        assertThat(of(group).incarnations).isEmpty();
        floor = Math.max(floor, of(group).view);
        groups.remove(group);
    }

    void start(GroupView view) {
        Seen seen = of(view.group());
        seen.view = view.view();
        seen.incarnations.clear();
        seen.ids.clear();
        seen.leadOrders.clear();
        view.members().forEach(member -> enter(seen, member));
    }

    /** Takes a change that must be the next one, and must fit. */
    void take(ViewChange change) {
        Seen seen = of(change.group());
        assertThat(change.view()).as("the next view of %s", change.group()).isEqualTo(seen.view + 1);
        assertThat(change.joined().size()
                        + change.left().size()
                        + change.amended().size())
                .isPositive();
        seen.view = change.view();
        for (ViewChange.Left left : change.left()) {
            assertThat(seen.incarnations.remove(left.member().incarnation()))
                    .as("%s was in", left)
                    .isTrue();
            seen.ids.remove(left.member().incarnation());
            seen.leadOrders.remove(left.member().incarnation());
        }
        for (Member member : change.amended()) {
            assertThat(seen.ids).containsEntry(member.incarnation(), member.memberId());
            seen.leadOrders.put(member.incarnation(), member.leadOrder());
        }
        change.joined().forEach(member -> enter(seen, member));
        Optional<String> leader = seen.leadOrders.entrySet().stream()
                .filter(order -> order.getValue() != LeadEligibility.NEVER)
                .min(Map.Entry.comparingByValue())
                .map(order -> seen.ids.getOrDefault(order.getKey(), "nobody"));
        assertThat(change.leader()).isEqualTo(leader);
    }

    private static void enter(Seen seen, Member member) {
        assertThat(seen.ids.values()).doesNotContain(member.memberId());
        seen.incarnations.add(member.incarnation());
        seen.ids.put(member.incarnation(), member.memberId());
        seen.leadOrders.put(member.incarnation(), member.leadOrder());
    }

    void assertSameAs(GroupView view) {
        Seen seen = of(view.group());
        assertThat(seen.view).isEqualTo(view.view());
        assertThat(seen.incarnations)
                .isEqualTo(view.members().stream().map(Member::incarnation).toList());
    }
}
