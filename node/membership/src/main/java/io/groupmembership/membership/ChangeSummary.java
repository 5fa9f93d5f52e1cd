package io.groupmembership.membership;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Describes a view change in one short line: "worker-1 was drained; worker-2 leads". */
public final class ChangeSummary {
    private static final int MAX_NAMES = 3;

    private ChangeSummary() {}

    /**
     * Returns the summary, with crashes and evictions first. It is empty if the change affects no member and the leader
     * is the same.
     */
    public static String of(ViewChange change) {
        Map<MemberChangeType, List<Member>> members = new EnumMap<>(MemberChangeType.class);
        change.left().forEach(gone -> add(members, MemberChangeType.of(gone.reason()), gone.member()));
        change.joined().forEach(member -> add(members, MemberChangeType.JOINED, member));
        change.amended().forEach(member -> add(members, amendment(change, member), member));
        List<String> parts = new ArrayList<>();
        members.forEach((type, affected) -> parts.add(names(affected) + " " + type.phrase(affected.size())));
        if (change.details().leadMoved()) {
            parts.add(change.leader().orElse("nobody") + " leads");
        }
        return String.join("; ", parts);
    }

    private static void add(Map<MemberChangeType, List<Member>> members, MemberChangeType type, Member member) {
        members.computeIfAbsent(type, _ -> new ArrayList<>()).add(member);
    }

    private static MemberChangeType amendment(ViewChange change, Member member) {
        MemberChangeType unknown = member.eligibility().drained()
                ? MemberChangeType.IS_DRAINED
                : member.eligibility().unready() ? MemberChangeType.IS_NOT_READY : MemberChangeType.IS_READY;
        return change.details().amendments().getOrDefault(member.incarnation(), unknown);
    }

    private static String names(List<Member> members) {
        List<String> names = new ArrayList<>();
        members.stream().limit(MAX_NAMES).forEach(member -> names.add(member.memberId()));
        String last = members.size() > MAX_NAMES ? members.size() - MAX_NAMES + " more" : names.removeLast();
        return names.isEmpty() ? last : String.join(", ", names) + " and " + last;
    }
}
