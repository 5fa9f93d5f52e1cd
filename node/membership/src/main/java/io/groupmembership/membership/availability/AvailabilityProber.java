package io.groupmembership.membership.availability;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.heartbeat.Availability;
import java.util.function.Consumer;

/** Finds out from one node whether a member can take work. */
public interface AvailabilityProber {

    /** The timing of these probes. It replaces the group's policy, so that a probe times out after 1.2 s. */
    GroupPolicy POLICY = new GroupPolicy(2_000, 1, 1);

    /**
     * Probes the member's agent now; an idle agent connects first. The callback runs exactly once, on the caller's
     * thread.
     */
    void probe(GroupKey group, Member member, Consumer<Availability> answer);

    /** Returns whether the member is one of the {@link UnavailableMembers}. */
    boolean isReported(Member member);

    /**
     * Works like {@link #probe}, but for any member. One without a lease is available unless its monitor has reported
     * it.
     */
    default void check(GroupKey group, Member member, Consumer<Availability> answer) {
        if (member.hasLease()) {
            probe(group, member, answer);
        } else {
            answer.accept(isReported(member) ? Availability.SILENT : Availability.AVAILABLE);
        }
    }
}
