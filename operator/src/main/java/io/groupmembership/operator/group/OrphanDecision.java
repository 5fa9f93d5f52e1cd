package io.groupmembership.operator.group;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decides what to do with a {@code Group} object whose cluster does not exist. Automatically created objects are
 * deleted. The others stay and report it in their status, because a user may create a group before its cluster.
 * Their claim ends, so that another cluster can take them.
 */
sealed interface OrphanDecision {
    String CLUSTER_NOT_FOUND = "ClusterNotFound";

    record Delete(GroupObject object) implements OrphanDecision {}

    /** @param status without ids: the object keeps its own */
    record Tell(GroupObject object, GroupStatus status) implements OrphanDecision {}

    record Nothing() implements OrphanDecision {}

    static OrphanDecision of(GroupObject object, Set<ClusterKey> existing, Instant now) {
        if (object.beingDeleted()) {
            return new Nothing();
        }
        if (object.cluster().isEmpty()) {
            // it was restored without its status, and no member has come
            boolean expired = object.isNobodys()
                    && !object.createdAt().isEmpty()
                    && now.isAfter(Instant.parse(object.createdAt()).plus(GroupStatusDecision.EXPIRY));
            return expired ? new Delete(object) : new Nothing();
        }
        if (existing.contains(object.cluster().get())) {
            return new Nothing();
        }
        if (object.isNobodys()) {
            return new Delete(object);
        }
        String message = "GroupMembershipCluster " + object.cluster().get() + " does not exist";
        List<Condition> conditions = object.status().conditions();
        List<String> types = new ArrayList<>(List.of(GroupStatus.READY, GroupStatus.SYNCED));
        object.service().ifPresent(named -> types.add(GroupStatus.SERVICE_BOUND));
        object.leaderService().ifPresent(named -> types.add(GroupStatus.LEADER_SERVICE_BOUND));
        for (String type : types) {
            conditions = Conditions.with(
                    conditions, new Finding(type, Status.FALSE, CLUSTER_NOT_FOUND, message), object.generation(), now);
        }
        GroupStatus status = object.status().toBuilder()
                .cluster(null)
                .observedGeneration(object.generation())
                .conditions(conditions)
                .build();
        return status.equals(object.status()) ? new Nothing() : new Tell(object, status);
    }
}
