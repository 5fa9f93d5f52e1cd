package io.groupmembership.operator.injection.sidecar;

import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.placement.PodNamespace;
import java.util.Map;

/**
 * Tells whether Istio adds its proxy to a pod, by the labels that its webhook reads.
 *
 * <p>Such a pod gets no startup probe for its sidecar. Older releases of Istio send every probe through their proxy,
 * even for excluded ports. The proxy starts after all init containers, so it and the sidecar would wait for each other.
 */
public final class IstioProxy {
    private static final String INJECT = "sidecar.istio.io/inject";
    private static final String REVISION = "istio.io/rev";

    private IstioProxy() {}

    public static boolean isAddedTo(Pod pod, PodNamespace namespace) {
        Map<String, String> labels = MemberPod.labels(pod);
        if (labels.containsKey(INJECT)) {
            return "true".equals(labels.get(INJECT));
        }
        return labels.containsKey(REVISION)
                || namespace.labels().containsKey(REVISION)
                || "enabled".equals(namespace.labels().get("istio-injection"));
    }
}
