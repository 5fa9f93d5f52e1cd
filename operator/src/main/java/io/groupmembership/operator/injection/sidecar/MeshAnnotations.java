package io.groupmembership.operator.injection.sidecar;

import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Annotations that make a service mesh's proxy ignore our ports. Heartbeats and probes arrive on port 7118 from nodes
 * and the kubelet, which are not in a mesh. And the agent must reach the nodes, on port 7700, before the proxy starts
 * and after it has ended.
 *
 * <p>Our port is appended to the existing value. In Linkerd, a pod's annotation replaces that of its namespace, so the
 * namespace's value is copied; Istio supports these annotations only on pods. In both meshes, they replace the
 * installation's own list of ports, which we can't read.
 */
public final class MeshAnnotations {
    private record Entry(String key, boolean isInbound, boolean ofNamespaceToo) {}

    private static final Entry[] ENTRIES = {
        new Entry("traffic.sidecar.istio.io/excludeInboundPorts", true, false),
        new Entry("traffic.sidecar.istio.io/excludeOutboundPorts", false, false),
        new Entry("config.linkerd.io/skip-inbound-ports", true, true),
        new Entry("config.linkerd.io/skip-outbound-ports", false, true),
    };

    private MeshAnnotations() {}

    /** The annotations to set, except for those that already have our port. */
    public static Map<String, String> of(
            Map<String, String> podAnnotations, PodNamespace namespace, List<Integer> inbound) {
        Map<String, String> result = new TreeMap<>();
        for (Entry entry : ENTRIES) {
            String actual = Optional.ofNullable(podAnnotations.get(entry.key))
                    .or(() -> Optional.ofNullable(
                            entry.ofNamespaceToo ? namespace.annotations().get(entry.key) : null))
                    .map(String::strip)
                    .orElse("");
            String missing = (entry.isInbound ? inbound : List.of(ClusterKey.CLIENT_PORT))
                    .stream()
                            .map(String::valueOf)
                            .filter(port -> !MemberPod.names(actual).contains(port))
                            .collect(Collectors.joining(","));
            if (!missing.isEmpty()) {
                result.put(entry.key, actual.isEmpty() ? missing : actual + "," + missing);
            }
        }
        return result;
    }
}
