package io.groupmembership.operator.injection;

import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Where a group's pods are, including those that were admitted but are not stored yet.
 *
 * @param clusters more than one only if an older operator has split the group
 * @param keep records that a pod joins this cluster. It returns false if another choice came first: read the claim
 *     again
 */
public record GroupClaim(Set<ClusterKey> clusters, Predicate<ClusterKey> keep) {
    /** For a pod that joins no group. */
    static final GroupClaim NONE = new GroupClaim(Set.of(), _ -> true);
}
