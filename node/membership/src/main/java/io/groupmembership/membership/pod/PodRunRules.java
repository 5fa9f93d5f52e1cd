package io.groupmembership.membership.pod;

import io.groupmembership.membership.pod.ObservedPod.Container;
import io.groupmembership.membership.pod.ObservedPod.RestartPolicy;
import io.groupmembership.membership.pod.ObservedPod.Termination;
import io.groupmembership.protocol.PodRun;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Ties a pod's membership to one <em>run</em> of its application, which lasts until one of its containers ends. A pod
 * is a member while its application runs, and each run is a membership of its own.
 *
 * <ol>
 *   <li>A pod may join while all containers that make up the member are running. They need not be ready. A pod that is
 *       being deleted does not join, because it could gain the lead.
 *   <li>A copy of a pod without the label does not join, although it has the sidecar.
 *   <li>A run has ended when one of its containers has. If no container runs, nobody can believe in the membership, and
 *       it ends at once. If one runs, the membership ends when its lease expires, because the next run may know the
 *       incarnation.
 *   <li>The membership also ends with its lease if the container had ended before the agent asked to join. Kubernetes'
 *       data may be some seconds old, so the next run may have joined under the name of this one. This does not apply
 *       if there can't be a next run, as after a Job has completed.
 *   <li>If the pod loses its label, the membership ends when its lease expires, because the application runs on.
 *   <li>An agent's leave counts only if its application has ended too: see {@link PodLeaveDecision}.
 *   <li>A run may lack the member's containers, because nodes up to 0.4.0 could bind it to a mesh's proxy. It continues
 *       while the application runs. Otherwise the membership ends when its lease expires.
 * </ol>
 */
public final class PodRunRules {
    private static final int MIN_RETRY_SECONDS = 1;
    private static final int MAX_RETRY_SECONDS = 30;

    /** Retries add at most a tenth to the time that the pod has waited already. */
    private static final int RETRY_DIVISOR = 10;

    /** The kubelet's reason for a container that it has lost track of. */
    private static final String UNKNOWN = "ContainerStatusUnknown";

    private PodRunRules() {}

    /** Whether a pod may join. */
    public sealed interface Admission {
        /**
         * The application runs, so the pod may join.
         *
         * @param run the running containers, in the format of {@link PodRun}
         */
        record Runs(String run) implements Admission {}

        /** It joins like any other process, because the webhook has not given it a sidecar. */
        record Unbound() implements Admission {}

        /**
         * The pod may not join yet.
         *
         * @param reason a human-readable phrase
         */
        record NotYet(String reason, int retryAfterSeconds) implements Admission {}
    }

    /**
     * Decides whether a pod's agent may join.
     *
     * @param nowSeconds the time in seconds since 1970
     */
    public static Admission admission(ObservedPod pod, String group, long nowSeconds) {
        if (!pod.injected()) {
            return new Admission.Unbound();
        }
        return checkPod(pod, group, nowSeconds);
    }

    /** Returns whether a pod that got its label too late for a sidecar may join as a member without an agent. */
    public static Admission admissionWithoutAgent(ObservedPod pod, String group) {
        if (pod.injected()) {
            return new Admission.NotYet("the pod has a sidecar", MAX_RETRY_SECONDS);
        }
        return checkPod(pod, group, pod.sinceSeconds());
    }

    private static Admission checkPod(ObservedPod pod, String group, long nowSeconds) {
        if (pod.deleting()) {
            return new Admission.NotYet("the pod is being deleted", MAX_RETRY_SECONDS);
        }
        if (!pod.group().equals(Optional.of(group))) {
            return new Admission.NotYet(
                    "the pod does not have the label " + PodRun.GROUP_LABEL + ": " + group, MAX_RETRY_SECONDS);
        }
        Optional<String> run = currentRun(pod);
        if (run.isPresent()) {
            return new Admission.Runs(run.get());
        }
        String reason = pod.containers().stream()
                .filter(container -> container.runningId().isEmpty())
                .map(container -> "container " + container.name() + " does not run"
                        + (container.waitingReason().isEmpty() ? "" : ": " + container.waitingReason()))
                .findFirst()
                .orElse("no container of the pod belongs to the member");
        return new Admission.NotYet(reason, retryAfter(nowSeconds - pod.sinceSeconds()));
    }

    private static int retryAfter(long waitedSeconds) {
        return Math.clamp(waitedSeconds / RETRY_DIVISOR, MIN_RETRY_SECONDS, MAX_RETRY_SECONDS);
    }

    private static Optional<String> currentRun(ObservedPod pod) {
        Map<String, String> ids = new LinkedHashMap<>();
        for (Container container : pod.containers()) {
            if (container.runningId().isEmpty()) {
                return Optional.empty();
            }
            ids.put(container.name(), container.runningId().get());
        }
        return ids.isEmpty() ? Optional.empty() : Optional.of(PodRun.of(ids));
    }

    /** Whether a run continues, and if not, how it has ended. */
    public sealed interface RunStatus {
        /** It continues, or its end is not known. */
        record Running() implements RunStatus {}

        /**
         * The run has ended, and no container of the member is running.
         *
         * @param failed false if it has finished its work and is not restarted
         */
        record Ended(boolean failed, String detail) implements RunStatus {}

        /**
         * It has ended, but a container of the member is running: one of the next run, or one left over from this run.
         */
        record Superseded(String detail) implements RunStatus {}

        /** It continues, but its pod no longer has the group's label. */
        record Unlabelled() implements RunStatus {}
    }

    /**
     * Returns the status of a run.
     *
     * @param run from the member's metadata: the containers that were running
     * @param requestedSeconds when the agent asked to join, by the clock of the pod's machine
     */
    public static RunStatus status(ObservedPod pod, String run, long requestedSeconds) {
        Map<String, String> ids = PodRun.ids(run);
        boolean somethingRuns = pod.containers().stream()
                .anyMatch(container -> container.runningId().isPresent());
        boolean certain = true;
        boolean failed = pod.restart() == RestartPolicy.ALWAYS;
        String detail = "";
        for (Container container : pod.containers()) {
            String id = ids.getOrDefault(container.name(), "");
            if (id.isEmpty() || !isGone(container, id)) {
                continue;
            }
            Optional<Termination> termination = termination(container, id);
            certain &= termination
                    .filter(one ->
                            one.atSeconds() > requestedSeconds || !pod.restart().restartsAfter(one))
                    .isPresent();
            failed |= termination.map(one -> one.exitCode() != 0).orElse(true);
            if (detail.isEmpty()) {
                detail = container.name()
                        + termination
                                .map(one -> " ended: " + one.reason() + ", exit code " + one.exitCode())
                                .orElse(container.waitingReason().equals(UNKNOWN) ? " was lost" : " was restarted");
            }
        }
        if (detail.isEmpty()) {
            return pod.containers().stream()
                    .filter(one -> !somethingRuns && !one.waitingReason().isEmpty())
                    .findFirst()
                    .<RunStatus>map(one -> new RunStatus.Superseded(one.name() + " does not run"))
                    .orElseGet(RunStatus.Running::new);
        }
        return certain && !somethingRuns ? new RunStatus.Ended(failed, detail) : new RunStatus.Superseded(detail);
    }

    /** Returns the status of a member whose run was not recorded, but was reported to have ended. */
    public static RunStatus statusOfReportedEnd(ObservedPod pod, boolean failed, String detail) {
        return pod.containers().stream()
                        .anyMatch(container -> container.runningId().isPresent())
                ? new RunStatus.Superseded(detail)
                : new RunStatus.Ended(failed || pod.restart() == RestartPolicy.ALWAYS, detail);
    }

    private static boolean isGone(Container container, String id) {
        if (container.runningId().isPresent()) {
            return !PodRun.shortened(container.runningId().get()).equals(id);
        }
        return termination(container, id).isPresent()
                || !container.waitingReason().isEmpty();
    }

    /**
     * Returns how a container ended, if that is known. One that the kubelet has lost track of may still run, so it does
     * not count as ended.
     */
    private static Optional<Termination> termination(Container container, String id) {
        return container.terminations().stream()
                .filter(termination -> PodRun.shortened(termination.id()).equals(id)
                        && !termination.reason().equals(UNKNOWN))
                .findFirst();
    }
}
