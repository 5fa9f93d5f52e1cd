package io.groupmembership.operator.cluster;

import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.cluster.manifests.NodeManifests;
import io.groupmembership.operator.cluster.plan.ClusterStep;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Looks for {@link NameConflicts} that are in a cluster's way, which costs a read for each name. It must run before
 * each write. Without a write it only keeps the status current, so a check that has passed holds for a minute.
 */
final class NameConflictCheck {
    private final ClusterObserver observer;
    private final InstantSource clock;

    /** When the check last passed, by the UID of the cluster. */
    private final Map<String, Instant> passedAt = new ConcurrentHashMap<>();

    NameConflictCheck(ClusterObserver observer, InstantSource clock) {
        this.observer = observer;
        this.clock = clock;
    }

    /** Whether to run it even if nothing is to be written. */
    boolean isDue(GroupMembershipCluster cluster) {
        Instant passed = passedAt.get(cluster.getMetadata().getUid());
        return passed == null || isOld(passed);
    }

    /** Runs the check. Returns empty if there is no conflict. */
    Optional<ClusterStep.Refuse> run(GroupMembershipCluster cluster, NodeManifests manifests) {
        passedAt.values().removeIf(this::isOld);
        passedAt.remove(cluster.getMetadata().getUid());
        Optional<ClusterStep.Refuse> refusal =
                observer.nameConflicts(cluster, manifests).refusal();
        if (refusal.isEmpty()) {
            passedAt.put(cluster.getMetadata().getUid(), clock.instant());
        }
        return refusal;
    }

    private boolean isOld(Instant passed) {
        return clock.instant().isAfter(passed.plus(LastAppliedCache.RESYNC_INTERVAL));
    }
}
