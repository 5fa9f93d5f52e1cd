package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Optional;

/** Detects the differences between Kubernetes distributions that affect the nodes' pods. */
final class KubernetesDistribution {
    private static final String OPENSHIFT = "security.openshift.io";

    private final KubernetesClient kubernetes;

    /**
     * Whether the distribution chooses the users of pods. It is empty until the API server has answered: it may be
     * unreachable when the operator starts.
     */
    private volatile Optional<Boolean> choosesUsers = Optional.empty();

    KubernetesDistribution(KubernetesClient kubernetes) {
        this.kubernetes = kubernetes;
    }

    /** Whether each namespace has its own range of users and groups, and pods with other users are refused. */
    boolean choosesUsers() {
        if (choosesUsers.isEmpty()) {
            choosesUsers = Optional.of(kubernetes.hasApiGroup(OPENSHIFT, true));
        }
        return choosesUsers.get();
    }
}
