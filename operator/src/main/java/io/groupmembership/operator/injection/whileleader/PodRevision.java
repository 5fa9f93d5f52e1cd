package io.groupmembership.operator.injection.whileleader;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.operator.injection.annotations.MemberPod;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * What the pods of one template share.
 *
 * @param name as kubectl shows the ReplicaSet or the ControllerRevision
 */
public record PodRevision(String id, String workload, String name) {
    static final String ARGO_LABEL = "rollouts-pod-template-hash";

    /** Returns the pod's revision; empty for a pod that no roll-out replaces, such as that of a Job. */
    public static Optional<PodRevision> of(Pod pod) {
        boolean staysUp = Objects.requireNonNullElse(MemberPod.spec(pod).getRestartPolicy(), "Always")
                .equals("Always");
        return MemberPod.orEmpty(pod.getMetadata().getOwnerReferences()).stream()
                .filter(owner -> staysUp && Boolean.TRUE.equals(owner.getController()))
                .findFirst()
                .map(owner -> of(owner, MemberPod.labels(pod)));
    }

    private static PodRevision of(OwnerReference owner, Map<String, String> labels) {
        String name = String.valueOf(owner.getName());
        String hash = labels.getOrDefault("controller-revision-hash", "");
        String suffix = "-" + labels.getOrDefault("pod-template-hash", labels.getOrDefault(ARGO_LABEL, ""));
        return new PodRevision(
                owner.getUid() + "/" + hash,
                name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name,
                hash.isEmpty() ? name : hash);
    }
}
