package io.groupmembership.operator.injection;

import static io.groupmembership.operator.injection.MemberPod.CHECK_ANNOTATION;
import static io.groupmembership.operator.injection.MemberPod.CONTAINERS_ANNOTATION;
import static io.groupmembership.operator.injection.MemberPod.LEAD_ANNOTATION;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Probe;
import io.groupmembership.operator.injection.Refusal.Reason;
import org.jspecify.annotations.Nullable;

/** What a pod must fulfil to run its command only while it leads. */
final class WhileLeaderRules {
    private static final String ASKED = MemberPod.RUN_ANNOTATION + ": " + WhileLeader.VALUE;

    private WhileLeaderRules() {}

    /** For a pod that is about to get the launcher. */
    static void check(Pod pod) throws RefusedException {
        checkStandby(pod);
        for (Container container : MemberPod.members(pod)) {
            if (container.getCommand() == null || container.getCommand().isEmpty()) {
                throw refused(
                        container,
                        "needs a command, because a launcher goes in front of it and can't see the image's ENTRYPOINT:"
                                + " write that into command, and the image's CMD into args. If another container should"
                                + " run only on the leader, name it in the annotation " + CONTAINERS_ANNOTATION);
            }
        }
    }

    /**
     * For a pod that has its sidecar already: another webhook has changed it, or it is a copy. Without the launcher, its
     * command would run beside the leader's.
     */
    static void checkInjected(Pod pod) throws RefusedException {
        if (!MemberPod.annotations(pod).containsKey(MemberPod.RUN_ANNOTATION) && !MemberPod.runsWhileLeader(pod)) {
            return;
        }
        checkStandby(pod);
        for (Container container : MemberPod.members(pod)) {
            if (!Launcher.isIn(container) || !MemberPod.runsWhileLeader(pod)) {
                throw refused(
                        container,
                        "lacks the launcher, and the pod has its sidecar already: create the pod from its original"
                                + " template, not from a copy of a pod");
            }
        }
    }

    private static void checkStandby(Pod pod) throws RefusedException {
        if (MemberPod.annotations(pod).containsKey(LEAD_ANNOTATION)) {
            throw new RefusedException(
                    Reason.CANNOT_STAND_BY,
                    "annotation " + LEAD_ANNOTATION + " can't be combined with " + ASKED
                            + ": the application starts only once the pod leads, so it can't be ready before. Remove"
                            + " the annotation; " + CHECK_ANNOTATION + " moves the lead if the application fails");
        }
        for (Container container : MemberPod.members(pod)) {
            refuseProbe(container, container.getLivenessProbe(), "livenessProbe", "the kubelet would restart it");
            refuseProbe(container, container.getStartupProbe(), "startupProbe", "the kubelet would restart it");
            refuseProbe(container, container.getReadinessProbe(), "readinessProbe", "no roll-out could finish");
        }
    }

    private static void refuseProbe(Container container, @Nullable Probe probe, String field, String effect)
            throws RefusedException {
        if (probe != null) {
            throw refused(
                    container,
                    "must not have a " + field + ": it would fail in a standby, and " + effect
                            + ". Use the annotation " + CHECK_ANNOTATION + " instead, as in " + CheckAnnotations.EXAMPLE
                            + ", which checks only the leader");
        }
    }

    private static RefusedException refused(Container container, String phrase) {
        return new RefusedException(
                Reason.CANNOT_STAND_BY,
                "with " + ASKED + ", container " + Refusal.quoted(String.valueOf(container.getName())) + " " + phrase);
    }
}
