package io.groupmembership.operator.pod;

import io.groupmembership.operator.informer.SlimInformer;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The pods with a group label, in all namespaces. */
public interface PodCache {
    /** Whether all pods that existed at the start are known. Before that, a missing pod means nothing. */
    boolean hasSynced();

    Optional<PodInfo> byUid(UUID uid);

    Stream<PodInfo> all();

    /** A pod that loses its label is reported like a deleted one. */
    void addListener(SlimInformer.Listener<PodInfo> listener);

    void removeListener(SlimInformer.Listener<PodInfo> listener);
}
