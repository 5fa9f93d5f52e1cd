package io.groupmembership.operator.injection.sidecar;

import io.groupmembership.crds.GroupSpec;
import io.groupmembership.crds.SidecarTemplate;

/** What a pod's readiness requires in addition to the application's own probes. */
public enum PodReadiness {
    NONE,
    /** The pod has been a member. */
    JOINED,
    /** The pod is a member now. */
    MEMBER;

    /** If the Group names a Service, a rollout would empty it unless it waits until the new pods have joined. */
    public static PodReadiness defaultOf(SidecarTemplate template, GroupSpec group) {
        boolean namesService = group.service() != null || group.leaderService() != null;
        return switch (template.readinessOrDefault()) {
            case NONE -> namesService || Boolean.TRUE.equals(template.readyOnceJoined()) ? JOINED : NONE;
            case MEMBER -> MEMBER;
        };
    }
}
