package io.groupmembership.membership;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Says what a change did, in one short line for people: "worker-1 was drained; worker-2 leads". */
public final class ChangeSummary {
    private static final int NAMED = 3;

    private ChangeSummary() {}

    /** Bad news comes first. Empty if the change has no members, and the lead has not moved. */
    public static String of(ViewChange change) {
        Map<Happening, List<Member>> members = new EnumMap<>(Happening.class);
        change.left().forEach(gone -> add(members, Happening.of(gone.reason()), gone.member()));
        change.joined().forEach(member -> add(members, Happening.JOINED, member));
        change.amended().forEach(member -> add(members, amendment(change, member), member));
        List<String> parts = new ArrayList<>();
        members.forEach((what, whom) -> parts.add(names(whom) + " " + what.words(whom.size())));
        if (change.news().leadMoved()) {
            parts.add(change.leader().orElse("nobody") + " leads");
        }
        return String.join("; ", parts);
    }

    private static void add(Map<Happening, List<Member>> members, Happening what, Member member) {
        members.computeIfAbsent(what, _ -> new ArrayList<>()).add(member);
    }

    private static Happening amendment(ViewChange change, Member member) {
        Happening unknown = member.eligibility().drained()
                ? Happening.IS_DRAINED
                : member.eligibility().unready() ? Happening.IS_NOT_READY : Happening.IS_READY;
        return change.news().amendments().getOrDefault(member.incarnation(), unknown);
    }

    private static String names(List<Member> members) {
        List<String> names = new ArrayList<>();
        members.stream().limit(NAMED).forEach(member -> names.add(member.memberId()));
        String last = members.size() > NAMED ? members.size() - NAMED + " more" : names.removeLast();
        return names.isEmpty() ? last : String.join(", ", names) + " and " + last;
    }
}
