package io.groupmembership.operator.injection.sidecar;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.groupmembership.operator.injection.annotations.MemberPod;
import java.util.Optional;

/** The user that the sidecar runs as: any user except root. */
public final class SidecarUser {
    private static final long NOBODY = 65_532;

    /**
     * Names the OpenShift security context constraint that admitted the pod. Most of them assign a user from the
     * namespace's range to each container, and reject all others.
     */
    private static final String CONSTRAINT_ANNOTATION = "openshift.io/scc";

    private SidecarUser() {}

    /** Returns empty if Kubernetes chooses the user. */
    public static Optional<Long> of(Pod pod) {
        boolean chosen = isOnOpenShift(pod) && !isRoot(pod);
        return chosen ? Optional.empty() : Optional.of(NOBODY);
    }

    public static boolean isOnOpenShift(Pod pod) {
        return MemberPod.annotations(pod).containsKey(CONSTRAINT_ANNOTATION);
    }

    private static boolean isRoot(Pod pod) {
        return Optional.ofNullable(MemberPod.spec(pod).getSecurityContext())
                .map(PodSecurityContext::getRunAsUser)
                .filter(user -> user == 0)
                .isPresent();
    }
}
