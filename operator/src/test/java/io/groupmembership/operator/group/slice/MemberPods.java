package io.groupmembership.operator.group.slice;

import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.pod.ContainerInfo;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.JoinMethod;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Pods that are members of the group shop/orders. */
final class MemberPods {
    private final Map<UUID, PodInfo> pods = new LinkedHashMap<>();

    /** A pod that is ready, with a port named http. */
    PodInfo add(int number) {
        return add(pod(number, 8080));
    }

    PodInfo add(PodInfo pod) {
        pods.put(pod.uid(), pod);
        return pod;
    }

    void change(int number, UnaryOperator<PodInfo> how) {
        pods.computeIfPresent(uid(number), (uid, pod) -> how.apply(pod));
    }

    void remove(int number) {
        pods.remove(uid(number));
    }

    Optional<PodInfo> byUid(UUID uid) {
        return Optional.ofNullable(pods.get(uid));
    }

    /** A member for each pod, in the order in which they were added. */
    List<MirroredMember> members() {
        return pods.values().stream()
                .map(pod -> new MirroredMember(pod.name(), pod.uid().getLeastSignificantBits(), Optional.of(pod.uid())))
                .toList();
    }

    static UUID uid(int number) {
        return new UUID(1, number);
    }

    static PodInfo pod(int number, int httpPort) {
        return new PodInfo(
                "shop",
                "orders-" + number,
                uid(number),
                "1",
                "orders",
                List.of("10.0." + number / 250 + "." + number % 250, "fd00::" + Integer.toHexString(number + 1)),
                "Running",
                true,
                false,
                "worker-" + number % 3,
                "zone-a",
                "",
                "",
                Optional.empty(),
                new JoinMethod.Sidecar("orders", true, true),
                List.of("app"),
                List.of(new ContainerInfo(
                        "app",
                        "containerd://" + number,
                        new ContainerState.Running(),
                        Optional.empty(),
                        0,
                        false,
                        List.of(
                                new ContainerInfo.PortInfo("http", httpPort, "TCP"),
                                new ContainerInfo.PortInfo("dns", 53, "UDP")))),
                Optional.empty(),
                false,
                false,
                PodInfo.LeadInfo.NONE,
                Optional.empty(),
                Instant.EPOCH,
                Optional.empty(),
                Map.of());
    }

    static PodInfo with(PodInfo pod, boolean ready, boolean terminating, String phase) {
        return new PodInfo(
                pod.namespace(),
                pod.name(),
                pod.uid(),
                pod.resourceVersion(),
                pod.group(),
                pod.ips(),
                phase,
                ready,
                terminating,
                pod.nodeName(),
                pod.zone(),
                pod.hostname(),
                pod.subdomain(),
                pod.cluster(),
                pod.joinMethod(),
                pod.memberContainers(),
                pod.containers(),
                Optional.empty(),
                pod.leadsWhenReady(),
                pod.drained(),
                pod.lead(),
                Optional.empty(),
                Instant.EPOCH,
                Optional.empty(),
                Map.of());
    }

    static PodInfo named(PodInfo pod, String namespace, String name, String group, String hostname, String subdomain) {
        return new PodInfo(
                namespace,
                name,
                pod.uid(),
                pod.resourceVersion(),
                group,
                pod.ips(),
                pod.phase(),
                pod.ready(),
                pod.terminating(),
                pod.nodeName(),
                pod.zone(),
                hostname,
                subdomain,
                pod.cluster(),
                pod.joinMethod(),
                pod.memberContainers(),
                pod.containers(),
                Optional.empty(),
                pod.leadsWhenReady(),
                pod.drained(),
                pod.lead(),
                Optional.empty(),
                Instant.EPOCH,
                Optional.empty(),
                Map.of());
    }
}
