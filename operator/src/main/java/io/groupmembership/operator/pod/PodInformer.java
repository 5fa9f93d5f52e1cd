package io.groupmembership.operator.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.WatchedNamespaces;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A {@link PodCache} based on an informer of labelled pods, with an index by UID. */
public final class PodInformer implements PodCache, AutoCloseable {
    /**
     * How long to wait for the zones. Then pods are followed without them: the operator may lack permission to read
     * machines.
     */
    private static final long ZONES_SECONDS = 10;

    private final MachineZones zones;
    private final SlimInformer<Pod, PodInfo> pods;
    private final ConcurrentMap<UUID, PodInfo> byUid = new ConcurrentHashMap<>();

    public PodInformer(KubernetesClient kubernetes, WatchedNamespaces watched) {
        this.zones = new MachineZones(kubernetes);
        this.pods = new SlimInformer<>(
                watched.select(kubernetes.pods(), all -> all.withLabel(MemberPod.GROUP_LABEL)),
                pod -> PodInfoReader.read(pod, zones::of),
                Pod::new);
        pods.addListener(this::index);
    }

    public void start() {
        var _ = zones.start()
                .toCompletableFuture()
                .copy()
                .orTimeout(ZONES_SECONDS, TimeUnit.SECONDS)
                .whenComplete((_, _) -> pods.start());
    }

    private void index(Optional<PodInfo> before, Optional<PodInfo> after) {
        Optional<UUID> kept = after.map(PodInfo::uid);
        before.map(PodInfo::uid).filter(uid -> !kept.equals(Optional.of(uid))).ifPresent(byUid::remove);
        after.ifPresent(pod -> byUid.put(pod.uid(), pod));
    }

    @Override
    public boolean hasSynced() {
        return pods.hasSynced();
    }

    @Override
    public Optional<PodInfo> byUid(UUID uid) {
        return Optional.ofNullable(byUid.get(uid));
    }

    @Override
    public Stream<PodInfo> all() {
        return pods.all();
    }

    @Override
    public void addListener(SlimInformer.Listener<PodInfo> listener) {
        pods.addListener(listener);
    }

    @Override
    public void removeListener(SlimInformer.Listener<PodInfo> listener) {
        pods.removeListener(listener);
    }

    @Override
    public void close() {
        zones.close();
        pods.close();
    }
}
