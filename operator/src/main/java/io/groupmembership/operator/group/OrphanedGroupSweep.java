package io.groupmembership.operator.group;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupWriter;
import io.groupmembership.operator.group.client.SliceWriter;
import io.groupmembership.operator.group.slice.SliceInfo;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.PodInfo;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Cleans up after deleted clusters, even if they were deleted while no operator was running.
 * {@link OrphanedGroupDecision} handles their groups. Their slices are deleted, because nobody would update the
 * endpoints any more. This needs no finalizer.
 */
public final class OrphanedGroupSweep {
    private static final Logger LOG = Logger.getLogger(OrphanedGroupSweep.class);

    /** The limit of objects to write in one sweep; the next one continues. */
    private static final int MAX_WRITES = 100;

    private final ObjectCache cache;
    private final Supplier<Optional<Set<ClusterKey>>> clusters;
    private final GroupWriter groups;
    private final SliceWriter slices;
    private final InstantSource clock;

    /** @param clusters all existing clusters; empty while they are not known */
    public OrphanedGroupSweep(
            KubernetesClient kubernetes,
            ObjectCache cache,
            Supplier<Optional<Set<ClusterKey>>> clusters,
            InstantSource clock) {
        this.cache = cache;
        this.clusters = clusters;
        this.groups = new GroupWriter(kubernetes);
        this.slices = new SliceWriter(kubernetes);
        this.clock = clock;
    }

    /** Call this regularly, on a thread that may wait for the API server. */
    public void sweep() {
        Optional<Set<ClusterKey>> known = clusters.get();
        if (known.isEmpty() || !cache.hasSynced()) {
            return;
        }
        Set<ClusterKey> existing = known.get();
        int writes = 0;
        for (GroupObject object : cache.groups().all().toList()) {
            long pods = cache.podsOf(object.key()).stream()
                    .filter(PodInfo::shouldBeMember)
                    .count();
            OrphanedGroupDecision decision = OrphanedGroupDecision.of(object, pods, existing, clock.instant());
            if (decision instanceof OrphanedGroupDecision.Nothing) {
                continue;
            }
            if (writes++ >= MAX_WRITES || !execute(decision)) {
                return;
            }
        }
        for (SliceInfo slice : orphans(existing)) {
            if (writes++ >= MAX_WRITES
                    || !execute(() -> slices.delete(slice), slice.namespace() + "/" + slice.name())) {
                return;
            }
        }
    }

    /**
     * Finds the slices of deleted clusters. Ignores Services that a group of another cluster names now: that cluster
     * takes care of them.
     */
    private List<SliceInfo> orphans(Set<ClusterKey> existing) {
        Set<String> names = existing.stream().map(ClusterKey::toString).collect(Collectors.toSet());
        return cache.slices()
                .all()
                .filter(slice -> !slice.cluster().isEmpty() && !names.contains(slice.cluster()))
                .filter(slice -> cache.boundGroup(ObjectCache.service(slice))
                        .flatMap(GroupObject::cluster)
                        .filter(existing::contains)
                        .isEmpty())
                .toList();
    }

    private boolean execute(OrphanedGroupDecision decision) {
        return switch (decision) {
            case OrphanedGroupDecision.Delete(GroupObject object) ->
                execute(() -> groups.delete(object), object.key().toString());
            case OrphanedGroupDecision.WriteStatus(GroupObject object, var status) ->
                execute(
                        () -> groups.applyStatus(object, status, true).ifPresent(cache.groups()::recordWrite),
                        object.key().toString());
            case OrphanedGroupDecision.Nothing() -> true;
        };
    }

    /** Returns false if the write failed. The next ones would probably fail too, so the sweep ends. */
    private static boolean execute(Runnable write, String what) {
        try {
            write.run();
            return true;
        } catch (RuntimeException e) {
            LOG.warnf("can't clean up %s of a deleted cluster: %s", what, e.toString());
            return false;
        }
    }
}
