package io.groupmembership.operator.cluster.manifests;

import io.groupmembership.crds.GroupMembershipClusterSpec;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps nodes with TLS out of Istio and Linkerd, unless the spec says otherwise. Sidecars and the operator call them
 * from outside the mesh, which a proxy may refuse. Nodes without TLS are left alone, because they may rely on the mesh.
 */
final class MeshExclusion {
    private static final String ISTIO_INJECT = "sidecar.istio.io/inject";

    private MeshExclusion() {}

    static Map<String, String> podLabels(GroupMembershipClusterSpec spec) {
        Map<String, String> labels = new HashMap<>(spec.podLabels());
        if (spec.securityOrDefault().usesTls()) {
            labels.putIfAbsent("istio.io/dataplane-mode", "none");
            // Istio also reads an annotation of this name, which the label would override
            if (!spec.podAnnotations().containsKey(ISTIO_INJECT)) {
                labels.putIfAbsent(ISTIO_INJECT, "false");
            }
        }
        return labels;
    }

    static Map<String, String> podAnnotations(GroupMembershipClusterSpec spec) {
        Map<String, String> annotations = new HashMap<>(spec.podAnnotations());
        if (spec.securityOrDefault().usesTls()) {
            annotations.putIfAbsent("linkerd.io/inject", "disabled");
        }
        return annotations;
    }
}
