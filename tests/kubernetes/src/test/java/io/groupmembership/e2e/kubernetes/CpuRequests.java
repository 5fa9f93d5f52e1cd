package io.groupmembership.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Adds up requests of CPU, in millicores. */
final class CpuRequests {
    private CpuRequests() {}

    /** Returns what no pod requests, in a Kubernetes with one machine. */
    static long freeMillicores(Kubernetes kubernetes) {
        Quantity cores = kubernetes
                .client()
                .nodes()
                .list()
                .getItems()
                .getFirst()
                .getStatus()
                .getAllocatable()
                .get("cpu");
        return millicores(Objects.requireNonNull(cores))
                - sum(kubernetes.client().pods().inAnyNamespace().list().getItems());
    }

    static long sum(List<Pod> pods) {
        return pods.stream()
                .map(Pod::getSpec)
                .flatMap(spec -> Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream()))
                .flatMap(container ->
                        Stream.ofNullable(container.getResources().getRequests().get("cpu")))
                .mapToLong(CpuRequests::millicores)
                .sum();
    }

    private static long millicores(Quantity cpu) {
        return cpu.getNumericalAmount().movePointRight(3).longValue();
    }
}
