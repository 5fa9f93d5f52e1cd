package io.groupmembership.operator.group.slice;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.zip.CRC32;

/**
 * The changes that give a Service's slices the right endpoints. They are as few as possible, because each changed slice
 * is sent to every node of the Kubernetes cluster.
 *
 * <ul>
 *   <li>An endpoint stays in its slice. Unwanted endpoints are removed, and so are slices that become empty.
 *   <li>New endpoints fill slices that change anyway. The others go into new slices, except for a rest that would not
 *       fill one, which goes into the fullest slice with enough room.
 *   <li>Updates come first, because they remove endpoints; then new slices, and finally deletions. So if all endpoints
 *       move, because the Service's ports changed, the old slices stay until the new ones exist.
 * </ul>
 *
 * @param changes in the order in which to apply them
 */
public record SlicePlan(List<Change> changes) {
    /** The same limit as in Kubernetes' own slices. */
    public static final int MAX_ENDPOINTS = 100;

    /** A change of one slice. Updates and deletions require the version that was read. */
    public sealed interface Change {
        record Update(SliceInfo slice) implements Change {}

        record Create(SliceInfo slice) implements Change {}

        record Delete(SliceInfo slice) implements Change {}
    }

    /** Removes all our slices of this Service. */
    public static SlicePlan removal(List<SliceInfo> existing) {
        return new SlicePlan(existing.stream()
                .map(slice -> (Change) new Change.Delete(slice))
                .toList());
    }

    /**
     * Creates the plan.
     *
     * @param cluster NAMESPACE/NAME of the cluster whose group it is
     * @param wanted the endpoints by pod, in join order
     * @param existing all our slices with the Service's name
     */
    public static SlicePlan of(
            ServiceInfo service,
            String cluster,
            SequencedMap<SliceSet, SequencedMap<UUID, SliceEndpoint>> wanted,
            List<SliceInfo> existing) {
        List<SliceInfo> sorted =
                existing.stream().sorted(Comparator.comparing(SliceInfo::name)).toList();
        Set<String> names = new HashSet<>();
        sorted.forEach(slice -> names.add(slice.name()));
        List<Change> updates = new ArrayList<>();
        List<Change> creations = new ArrayList<>();
        List<Change> deletions = new ArrayList<>();
        Set<SliceSet> sets = new LinkedHashSet<>(wanted.keySet());
        sorted.forEach(slice -> sets.add(slice.set()));
        for (SliceSet set : sets) {
            SequencedMap<UUID, SliceEndpoint> missing = new LinkedHashMap<>(wanted.getOrDefault(set, EMPTY));
            List<Draft> drafts = drafts(service, cluster, set, sorted, missing);
            fill(drafts, missing);
            for (Draft draft : drafts) {
                if (draft.endpoints.isEmpty()) {
                    deletions.add(new Change.Delete(draft.slice));
                } else if (draft.changed) {
                    updates.add(new Change.Update(draft.result(service, cluster)));
                }
            }
            List<SliceEndpoint> left = List.copyOf(missing.values());
            for (int from = 0; from < left.size(); from += MAX_ENDPOINTS) {
                creations.add(new Change.Create(new SliceInfo(
                        service.namespace(),
                        newName(service, set, names),
                        "",
                        service.name(),
                        service.uid(),
                        cluster,
                        set,
                        left.subList(from, Math.min(from + MAX_ENDPOINTS, left.size())))));
            }
        }
        List<Change> changes = new ArrayList<>(updates);
        changes.addAll(creations);
        changes.addAll(deletions);
        return new SlicePlan(List.copyOf(changes));
    }

    private static final SequencedMap<UUID, SliceEndpoint> EMPTY = new LinkedHashMap<>();

    /** An existing slice while its changes are planned. */
    private static final class Draft {
        private final SliceInfo slice;
        private final List<SliceEndpoint> endpoints = new ArrayList<>();
        /** A slice of a Service that was deleted gets no new endpoints, so it becomes empty and is deleted. */
        private final boolean stale;

        private boolean changed;

        Draft(SliceInfo slice, boolean stale) {
            this.slice = slice;
            this.stale = stale;
        }

        int room() {
            return stale ? 0 : MAX_ENDPOINTS - endpoints.size();
        }

        void take(int max, SequencedMap<UUID, SliceEndpoint> missing) {
            for (int taken = 0; taken < max && !missing.isEmpty(); taken++) {
                endpoints.add(missing.pollFirstEntry().getValue());
                changed = true;
            }
        }

        SliceInfo result(ServiceInfo service, String cluster) {
            return new SliceInfo(
                    slice.namespace(),
                    slice.name(),
                    slice.resourceVersion(),
                    service.name(),
                    service.uid(),
                    cluster,
                    slice.set(),
                    List.copyOf(endpoints));
        }
    }

    /** Finds the slices of a set and the endpoints that stay in them, and removes these from {@code missing}. */
    private static List<Draft> drafts(
            ServiceInfo service,
            String cluster,
            SliceSet set,
            List<SliceInfo> existing,
            Map<UUID, SliceEndpoint> missing) {
        List<Draft> drafts = new ArrayList<>();
        for (SliceInfo slice : existing) {
            if (slice.set().equals(set)) {
                Draft draft = new Draft(slice, !slice.ownerUid().equals(service.uid()));
                draft.changed =
                        !slice.cluster().equals(cluster) || slice.endpoints().isEmpty();
                for (SliceEndpoint actual : slice.endpoints()) {
                    Optional<SliceEndpoint> kept = draft.room() == 0
                            ? Optional.empty()
                            : actual.podUid().flatMap(uid -> Optional.ofNullable(missing.remove(uid)));
                    kept.ifPresent(draft.endpoints::add);
                    draft.changed |= !kept.equals(Optional.of(actual));
                }
                drafts.add(draft);
            }
        }
        return drafts;
    }

    private static void fill(List<Draft> drafts, SequencedMap<UUID, SliceEndpoint> missing) {
        for (Draft draft : drafts) {
            if (draft.changed) {
                draft.take(draft.room(), missing);
            }
        }
        int rest = missing.size() % MAX_ENDPOINTS;
        if (rest > 0) {
            drafts.stream()
                    .filter(draft -> draft.room() >= rest)
                    .min(Comparator.comparingInt(Draft::room))
                    .ifPresent(draft -> draft.take(rest, missing));
        }
    }

    /**
     * The same slice always gets the same name, so retrying a creation with an unknown outcome creates no duplicate.
     */
    private static String newName(ServiceInfo service, SliceSet set, Set<String> names) {
        CRC32 crc = new CRC32();
        crc.update((service.uid() + set).getBytes(StandardCharsets.UTF_8));
        String prefix = service.name() + "-gm-" + String.format("%08x", crc.getValue()) + "-";
        int number = 0;
        while (!names.add(prefix + number)) {
            number++;
        }
        return prefix + number;
    }
}
