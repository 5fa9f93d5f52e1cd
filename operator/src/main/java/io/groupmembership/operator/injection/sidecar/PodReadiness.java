package io.groupmembership.operator.injection.sidecar;

import io.groupmembership.crds.SidecarTemplate;

/** What a pod's readiness requires in addition to the application's own probes. */
public enum PodReadiness {
    NONE,
    /** The pod has been a member. Only a pod can ask for this: older operators could not read such a cluster. */
    JOINED,
    /** The pod is a member now. */
    MEMBER;

    public static PodReadiness defaultOf(SidecarTemplate template) {
        return switch (template.readinessOrDefault()) {
            case NONE -> NONE;
            case MEMBER -> MEMBER;
        };
    }
}
