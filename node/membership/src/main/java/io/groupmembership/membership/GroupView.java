package io.groupmembership.membership;

import java.util.List;
import java.util.Optional;

/**
 * The numbered member list of a group at one moment.
 *
 * @param members in join order
 * @param changedAtMillis the time of the last change, by the clock of the Raft leader at that time
 */
public record GroupView(GroupKey group, long view, List<Member> members, GroupPolicy policy, long changedAtMillis) {
    public Optional<String> leader() {
        return LeadEligibility.findLeader(members).map(Member::memberId);
    }

    /** A view without its members. */
    public record Summary(GroupKey group, long view, int members, Optional<String> leader, long changedAtMillis) {}
}
