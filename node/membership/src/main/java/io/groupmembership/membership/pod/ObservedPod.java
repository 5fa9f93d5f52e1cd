package io.groupmembership.membership.pod;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the API server says about a pod, as far as it shows whether its application runs.
 *
 * @param group the group in its label; empty without the label
 * @param injected whether it has a sidecar that the webhook put into it
 * @param graceLeftSeconds if it is being deleted: the rest of its grace period by the clock of the API server, which
 *     is negative once it is over
 * @param restart the policy of the member's containers; if they differ, the one that restarts most
 * @param containers the containers that make up the member
 * @param leadsWhenReady whether it may lead its group only while it is ready
 * @param sinceSeconds the time of its last change, in seconds since 1970: pods that have waited long are checked less
 * often
 * @param addresses its own IP addresses: none on the host's network
 */
public record ObservedPod(
        String uid,
        Optional<String> group,
        boolean injected,
        OptionalLong graceLeftSeconds,
        RestartPolicy restart,
        List<Container> containers,
        boolean leadsWhenReady,
        long sinceSeconds,
        List<String> addresses) {
    public boolean deleting() {
        return graceLeftSeconds.isPresent();
    }

    /**
     * The status of one container.
     *
     * @param runningId the id of the container that runs; empty if none does
     * @param waitingReason why none runs, in Kubernetes' terms
     * @param terminations how earlier containers ended, as far as Kubernetes remembers them
     */
    public record Container(
            String name, Optional<String> runningId, String waitingReason, List<Termination> terminations) {}

    /**
     * How a container ended.
     *
     * @param id the id of that container
     * @param atSeconds when, in seconds since 1970 by the clock of the pod's machine, rounded down
     */
    public record Termination(String id, String reason, int exitCode, long atSeconds) {}

    /** When the kubelet starts a container again, from least to most often. */
    public enum RestartPolicy {
        NEVER,
        ON_FAILURE,
        /** The container's restart rules name the exit codes, which may include 0. */
        BY_RULES,
        ALWAYS;

        boolean restartsAfter(Termination end) {
            return this != NEVER && (this != ON_FAILURE || end.exitCode() != 0);
        }
    }
}
