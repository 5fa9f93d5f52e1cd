package io.groupmembership.operator.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.groupmembership.operator.informer.SlimInformer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Pods that never change. */
public record PodList(List<PodInfo> pods) implements PodCache {
    public static PodList of(String... yamls) {
        return new PodList(Stream.of(yamls)
                .map(yaml -> PodInfoReader.read(Serialization.unmarshal(yaml, Pod.class), _ -> ""))
                .toList());
    }

    @Override
    public boolean hasSynced() {
        return true;
    }

    @Override
    public Optional<PodInfo> byUid(UUID uid) {
        return pods.stream().filter(pod -> pod.uid().equals(uid)).findFirst();
    }

    @Override
    public Stream<PodInfo> all() {
        return pods.stream();
    }

    @Override
    public void addListener(SlimInformer.Listener<PodInfo> listener) {}

    @Override
    public void removeListener(SlimInformer.Listener<PodInfo> listener) {}
}
