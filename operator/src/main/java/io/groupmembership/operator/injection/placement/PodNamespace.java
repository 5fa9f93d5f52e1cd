package io.groupmembership.operator.injection.placement;

import static io.groupmembership.operator.injection.annotations.MemberPod.orEmpty;

import io.fabric8.kubernetes.api.model.Namespace;
import java.util.Map;

/** The properties of a pod's namespace that matter for injection. */
public record PodNamespace(String name, Map<String, String> labels, Map<String, String> annotations) {
    public PodNamespace {
        labels = Map.copyOf(labels);
        annotations = Map.copyOf(annotations);
    }

    public static PodNamespace of(Namespace namespace) {
        return new PodNamespace(
                namespace.getMetadata().getName(),
                orEmpty(namespace.getMetadata().getLabels()),
                orEmpty(namespace.getMetadata().getAnnotations()));
    }
}
