package io.groupmembership.operator.group.sync;

import io.groupmembership.crds.GroupMembershipClusterSpec;
import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.Heartbeat;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.Policy;
import java.util.Objects;

/**
 * Decides which policy the nodes should apply to a group: the values in its {@code Group} object, and its cluster's
 * values for the rest. A group whose object was deleted gets the policy of its cluster.
 */
sealed interface PolicyDecision {
    record Put(Policy policy) implements PolicyDecision {}

    record InForce() implements PolicyDecision {}

    /** @param group {@link GroupSpec#EMPTY} for a group without an object */
    static Policy wanted(GroupSpec group, GroupMembershipClusterSpec cluster) {
        Heartbeat heartbeat = group.heartbeatIn(cluster);
        Integer maxMembers = group.maxMembers();
        Integer outlastSeconds = group.outlastSeconds();
        return new Policy(
                outlastSeconds == null ? heartbeat.intervalMillisOrDefault() : null,
                outlastSeconds == null ? heartbeat.missesOrDefault() : null,
                maxMembers == null ? Limits.DEFAULT_MAX_MEMBERS : maxMembers,
                null,
                null,
                // absent means false, as in the answers
                Boolean.TRUE.equals(group.preempt()) ? true : null,
                outlastSeconds == null ? null : outlastSeconds * 1_000L);
    }

    /** Whether it is the policy that the nodes give a group that has none. */
    static boolean isDefault(Policy current) {
        return of(wanted(GroupSpec.EMPTY, GroupMembershipClusterSpec.EMPTY), current) instanceof InForce;
    }

    /** @param current as reported by a node; absent fields have their defaults */
    static PolicyDecision of(Policy wanted, Policy current) {
        boolean sameLease = wanted.outlastMillis() != null
                || (Objects.equals(wanted.intervalMillis(), current.intervalMillis())
                        && Objects.equals(wanted.misses(), current.misses()));
        boolean same = sameLease
                && Objects.equals(wanted.outlastMillis(), current.outlastMillis())
                && Objects.equals(wanted.maxMembers(), current.maxMembers())
                && Objects.equals(wanted.preempt(), current.preempt());
        return same ? new InForce() : new Put(wanted);
    }
}
