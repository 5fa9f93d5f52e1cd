package io.groupmembership.operator.group;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupState;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.status.GroupStatusDecision;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides what to do with a {@code Group} object whose cluster does not exist. Automatically created objects are
 * deleted once they have no pods. The others stay and report it in their status, because a user may create a group
 * before its cluster. Their claim ends, so that another cluster can take them, and all that the nodes had reported is
 * cleared from their status.
 */
sealed interface OrphanedGroupDecision {
    String CLUSTER_NOT_FOUND = "ClusterNotFound";

    record Delete(GroupObject object) implements OrphanedGroupDecision {}

    record WriteStatus(GroupObject object, GroupStatus status) implements OrphanedGroupDecision {}

    record Nothing() implements OrphanedGroupDecision {}

    /** @param pods how many should be members of the group */
    static OrphanedGroupDecision of(GroupObject object, long pods, Set<ClusterKey> existing, Instant now) {
        if (object.beingDeleted()) {
            return new Nothing();
        }
        boolean unwanted = object.isAutoCreatedAndUnchanged() && pods == 0;
        if (object.cluster().isEmpty()
                && GroupState.NO_CLUSTER.equals(object.status().state())) {
            return unwanted ? new Delete(object) : withoutClaim(object, pods, existing, now);
        }
        if (object.cluster().isEmpty()) {
            // it was restored without its status, and no member has come
            boolean expired = unwanted
                    && !object.createdAt().isEmpty()
                    && now.isAfter(Instant.parse(object.createdAt()).plus(GroupStatusDecision.EXPIRY));
            return expired ? new Delete(object) : new Nothing();
        }
        if (existing.contains(object.cluster().get())) {
            return new Nothing();
        }
        if (unwanted) {
            return new Delete(object);
        }
        String message = missing(object.cluster().get());
        List<Condition> conditions = object.status().conditions();
        List<String> types = new ArrayList<>(List.of(GroupStatus.READY, GroupStatus.SYNCED));
        object.service().ifPresent(named -> types.add(GroupStatus.SERVICE_BOUND));
        object.leaderService().ifPresent(named -> types.add(GroupStatus.LEADER_SERVICE_BOUND));
        Optional.ofNullable(object.spec().shards()).ifPresent(_ -> types.add(GroupStatus.SHARDS_OWNED));
        for (String type : types) {
            conditions = Conditions.with(
                    conditions, new Finding(type, Status.FALSE, CLUSTER_NOT_FOUND, message), object.generation(), now);
        }
        Instant since = Optional.ofNullable(object.status().since())
                .filter(_ -> CLUSTER_NOT_FOUND.equals(object.status().reason()))
                .orElse(now);
        return writeIfChanged(
                object,
                GroupStatus.builder()
                        .observedGeneration(object.generation())
                        .conditions(conditions)
                        .state(GroupState.NO_CLUSTER)
                        .reason(CLUSTER_NOT_FOUND, since)
                        .message(message
                                + ", so the group has no members. Create the cluster, or delete the group and its pods")
                        .pods("0/" + pods)
                        .build());
    }

    /**
     * If the cluster is back, the group waits for a claim like a new one. Only the message still names that cluster.
     */
    private static OrphanedGroupDecision withoutClaim(
            GroupObject object, long pods, Set<ClusterKey> existing, Instant now) {
        String message = String.valueOf(object.status().message());
        return existing.stream().anyMatch(cluster -> message.startsWith(missing(cluster)))
                ? writeIfChanged(
                        object,
                        GroupStatus.builder()
                                .observedGeneration(object.generation())
                                .build())
                : writeIfChanged(
                        object,
                        object.status().toBuilder()
                                .reason(CLUSTER_NOT_FOUND, now)
                                .pods("0/" + pods)
                                .build());
    }

    private static String missing(ClusterKey cluster) {
        return "GroupMembershipCluster " + cluster + " does not exist";
    }

    private static OrphanedGroupDecision writeIfChanged(GroupObject object, GroupStatus status) {
        return status.toBuilder().revisions(object.status().revisions()).build().equals(object.status())
                ? new Nothing()
                : new WriteStatus(object, status);
    }
}
