package io.groupmembership.cli.groups;

import io.groupmembership.protocol.api.Member;
import io.groupmembership.protocol.api.View;

/** What is unusual about a member, in a word or two. */
final class MemberRemark {
    private MemberRemark() {}

    /** Empty for most members. */
    static String of(Member member) {
        if (member.isDrained()) {
            return "drained";
        }
        if (Boolean.FALSE.equals(member.ready())) {
            return "not ready";
        }
        return "";
    }

    /** In a whole view: a member that is not ready and does not lead, but is in line for the lead, stands by. */
    static String of(Member member, View view) {
        Long order = member.leadOrder();
        boolean isInLine = order != null && order > 0 && !member.memberId().equals(view.leader());
        return isInLine && !member.serves() ? "standby" : of(member);
    }

    static String after(String separator, Member member) {
        String standing = of(member);
        return standing.isEmpty() ? "" : separator + standing;
    }
}
