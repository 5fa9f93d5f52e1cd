package io.groupmembership.operator.injection.placement;

import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The clusters that a group's pods use, including those that were admitted but are not stored yet.
 *
 * @param clusters more than one only if an older operator, or a pod that the webhook has not seen, has split the group
 * @param tryReserve records that a pod joins this cluster. It returns false if another choice came first: read the
 *     placement again
 */
public record GroupPlacement(Set<ClusterKey> clusters, Predicate<ClusterKey> tryReserve) {
    /** The placement of a pod that joins no group. */
    public static final GroupPlacement NONE = new GroupPlacement(Set.of(), _ -> true);
}
