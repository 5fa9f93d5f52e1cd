package io.groupmembership.membership;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Turns a lease release into a removal.
 *
 * <p>A lease release states that nothing relies on a member's lease any more, although the application may still run.
 * It comes from the agent, or from the process that has outlived it. The member is removed at once, with the reason of
 * its revocation, or else as crashed.
 */
public final class LeaseReleaseRule {
    private LeaseReleaseRule() {}

    /**
     * Returns the removal, or empty if the release belongs to another instance or incarnation.
     *
     * @param found the member that currently has the id
     */
    public static Optional<Command.Removal> removal(
            GroupKey group, Optional<Member> found, UUID instance, long incarnation) {
        return found.filter(member -> member.incarnation() == incarnation
                        && member.spec().instance().equals(Optional.of(instance)))
                .map(member -> new Command.Removal(
                        group,
                        member.memberId(),
                        member.incarnation(),
                        member.assignmentEpoch(),
                        member.revocation() == null
                                ? LeaveReason.CRASHED
                                : member.revocation().reason(),
                        new Evidence(
                                -1,
                                List.of(new Evidence.Probe(
                                        member.memberId(), "agent", "nothing relies on its lease any more")),
                                Map.of())));
    }
}
