package io.groupmembership.operator.group.cache;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;
import io.groupmembership.operator.informer.SlimInformer;
import io.groupmembership.operator.injection.placement.AllowedNamespacesRule;
import java.util.Map;

/** The properties of a NetworkPolicy that are needed to explain why a pod and the nodes are cut off. */
public record NetworkPolicyInfo(String namespace, String name, String resourceVersion, NetworkPolicySpec spec)
        implements SlimInformer.Info {
    public static NetworkPolicyInfo of(NetworkPolicy policy) {
        ObjectMeta metadata = policy.getMetadata();
        return new NetworkPolicyInfo(
                metadata.getNamespace(),
                metadata.getName(),
                metadata.getResourceVersion(),
                policy.getSpec() == null ? new NetworkPolicySpec() : policy.getSpec());
    }

    public LabelSelector selector() {
        return spec.getPodSelector() == null ? new LabelSelector() : spec.getPodSelector();
    }

    /** Whether this policy selects the pod, and so restricts its traffic in this direction: Ingress or Egress. */
    public boolean isolates(String podNamespace, Map<String, String> labels, String direction) {
        return namespace.equals(podNamespace)
                && spec.getPolicyTypes().contains(direction)
                && AllowedNamespacesRule.matches(selector(), labels);
    }
}
