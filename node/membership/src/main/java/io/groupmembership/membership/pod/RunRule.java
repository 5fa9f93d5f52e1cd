package io.groupmembership.membership.pod;

import io.groupmembership.membership.pod.PodSeen.Container;
import io.groupmembership.membership.pod.PodSeen.End;
import io.groupmembership.membership.pod.PodSeen.Restart;
import io.groupmembership.protocol.PodRun;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A pod is a member while its application runs, and each run is a membership of its own.
 *
 * <ol>
 *   <li>A pod may join while all containers that make up the member are running. They need not be ready. A pod that is
 *       being deleted does not join, because it could gain the lead.
 *   <li>A copy of a pod without the label does not join, although it has the sidecar.
 *   <li>A pod whose containers wait for the membership may join before they run, because otherwise both would wait
 *       forever.
 *   <li>A run has ended when one of its containers has. If no container runs, nobody can believe in the membership, and
 *       it ends at once. If one runs, the membership ends when its lease expires, because the next run may know the
 *       incarnation.
 *   <li>The membership also ends with its lease if the container had ended before the agent asked to join. Kubernetes'
 *       data may be some seconds old, so the next run may have joined under the name of this one. This does not apply
 *       if there can't be a next run, as after a Job has completed.
 *   <li>If the pod loses its label, the membership ends when its lease expires, because the application runs on.
 *   <li>An agent's goodbye counts only if its application has ended too: see {@link PodGoodbye}.
 * </ol>
 */
public final class RunRule {
    private static final int SOONEST_SECONDS = 1;
    private static final int LATEST_SECONDS = 30;

    /** Retries add at most a tenth to the time that the pod has waited already. */
    private static final int SHARE = 10;

    /** The kubelet's reason for a container that it has lost track of. */
    private static final String UNKNOWN = "ContainerStatusUnknown";

    private RunRule() {}

    /** Whether a pod may join. */
    public sealed interface Admission {
        /** @param run as {@link PodRun} writes it */
        record Runs(String run) implements Admission {}

        /**
         * It joins like any other process: the webhook has not given it a sidecar, or its application waits for the
         * membership.
         */
        record Unbound() implements Admission {}

        /** @param why a phrase for people */
        record NotYet(String why, int retryAfterSeconds) implements Admission {}
    }

    /** @param nowSeconds since 1970 */
    public static Admission standing(PodSeen pod, String group, long nowSeconds) {
        if (!pod.injected()) {
            return new Admission.Unbound();
        }
        return admission(pod, group, nowSeconds);
    }

    /** Whether a pod that got its label too late for a sidecar may join as a member without an agent. */
    public static Admission withoutAgent(PodSeen pod, String group) {
        if (pod.injected()) {
            return new Admission.NotYet("the pod has a sidecar", LATEST_SECONDS);
        }
        return admission(pod, group, pod.sinceSeconds());
    }

    private static Admission admission(PodSeen pod, String group, long nowSeconds) {
        if (pod.deleting()) {
            return new Admission.NotYet("the pod is being deleted", LATEST_SECONDS);
        }
        if (!pod.group().equals(Optional.of(group))) {
            return new Admission.NotYet(
                    "the pod does not have the label " + PodRun.GROUP_LABEL + ": " + group, LATEST_SECONDS);
        }
        Optional<String> run = running(pod);
        if (run.isPresent()) {
            return new Admission.Runs(run.get());
        }
        if (pod.startsAsMember()) {
            return new Admission.Unbound();
        }
        String why = pod.containers().stream()
                .filter(container -> container.runningId().isEmpty())
                .map(container -> "container " + container.name() + " does not run"
                        + (container.waitsFor().isEmpty() ? "" : ": " + container.waitsFor()))
                .findFirst()
                .orElse("no container of the pod belongs to the member");
        return new Admission.NotYet(why, retryAfter(nowSeconds - pod.sinceSeconds()));
    }

    private static int retryAfter(long waitedSeconds) {
        return Math.clamp(waitedSeconds / SHARE, SOONEST_SECONDS, LATEST_SECONDS);
    }

    private static Optional<String> running(PodSeen pod) {
        Map<String, String> ids = new LinkedHashMap<>();
        for (Container container : pod.containers()) {
            if (container.runningId().isEmpty()) {
                return Optional.empty();
            }
            ids.put(container.name(), container.runningId().get());
        }
        return ids.isEmpty() ? Optional.empty() : Optional.of(PodRun.of(ids));
    }

    /** What became of a run. */
    public sealed interface Fate {
        /** It continues, or its end is not known. */
        record Lives() implements Fate {}

        /**
         * Nothing of the member runs.
         *
         * @param failed false if it has finished its work and is not restarted
         */
        record Ended(boolean failed, String detail) implements Fate {}

        /**
         * It has ended, but a container of the member is running: one of the next run, or one left over from this run.
         */
        record Overtaken(String detail) implements Fate {}

        /** It continues, but its pod no longer has the group's label. */
        record Unlabelled() implements Fate {}
    }

    /**
     * @param run from the member's metadata: the containers that were running
     * @param askedSeconds when the agent asked to join, by the clock of the pod's machine
     */
    public static Fate fate(PodSeen pod, String run, long askedSeconds) {
        Map<String, String> ids = PodRun.ids(run);
        boolean somethingRuns = pod.containers().stream()
                .anyMatch(container -> container.runningId().isPresent());
        boolean certain = true;
        boolean failed = pod.restart() == Restart.ALWAYS;
        String detail = "";
        for (Container container : pod.containers()) {
            String id = ids.getOrDefault(container.name(), "");
            if (id.isEmpty() || !isGone(container, id)) {
                continue;
            }
            Optional<End> end = end(container, id);
            certain &= end.filter(one ->
                            one.atSeconds() > askedSeconds || !pod.restart().mayFollow(one))
                    .isPresent();
            failed |= end.map(one -> one.exitCode() != 0).orElse(true);
            if (detail.isEmpty()) {
                detail = container.name()
                        + end.map(one -> " ended: " + one.reason() + ", exit code " + one.exitCode())
                                .orElse(container.waitsFor().equals(UNKNOWN) ? " was lost" : " was restarted");
            }
        }
        if (detail.isEmpty()) {
            return new Fate.Lives();
        }
        return certain && !somethingRuns ? new Fate.Ended(failed, detail) : new Fate.Overtaken(detail);
    }

    /** The fate of a member whose run was not recorded, but was reported to have ended. */
    public static Fate fateOfTold(PodSeen pod, boolean failed, String detail) {
        return pod.containers().stream()
                        .anyMatch(container -> container.runningId().isPresent())
                ? new Fate.Overtaken(detail)
                : new Fate.Ended(failed || pod.restart() == Restart.ALWAYS, detail);
    }

    private static boolean isGone(Container container, String id) {
        if (container.runningId().isPresent()) {
            return !PodRun.shortened(container.runningId().get()).equals(id);
        }
        return end(container, id).isPresent() || !container.waitsFor().isEmpty();
    }

    /** A container that its kubelet has lost track of may still run, so that report is not an end. */
    private static Optional<End> end(Container container, String id) {
        return container.ends().stream()
                .filter(end ->
                        PodRun.shortened(end.id()).equals(id) && !end.reason().equals(UNKNOWN))
                .findFirst();
    }
}
