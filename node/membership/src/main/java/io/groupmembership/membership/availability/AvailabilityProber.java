package io.groupmembership.membership.availability;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.heartbeat.Availability;
import java.util.function.Consumer;

/** What one node can find out about a member's availability. */
public interface AvailabilityProber {

    /** Such a probe follows this policy instead of the group's, so it gives up after 1.2 s. */
    GroupPolicy POLICY = new GroupPolicy(2_000, 1, 1);

    /** Asks the member's agent now; an idle one connects first. The answer comes exactly once, on the caller's thread. */
    void probe(GroupKey group, Member member, Consumer<Availability> answer);

    /** Whether the member is one of the {@link UnavailableMembers}. */
    boolean isReported(Member member);

    /** Like {@link #probe}, but for any member: without an agent to ask, its monitor's word counts. */
    default void check(GroupKey group, Member member, Consumer<Availability> answer) {
        if (member.hasLease()) {
            probe(group, member, answer);
        } else {
            answer.accept(isReported(member) ? Availability.SILENT : Availability.AVAILABLE);
        }
    }
}
