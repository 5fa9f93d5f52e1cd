package io.groupmembership.operator.injection.whileleader;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.groupmembership.operator.injection.annotations.AdmissionDenial;
import io.groupmembership.operator.injection.annotations.AdmissionDenial.Reason;
import io.groupmembership.operator.injection.annotations.AdmissionDeniedException;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.protocol.PodRun;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks that a pod can run its command only while it leads. A refusal names all problems at once. */
public final class WhileLeaderValidator {
    private WhileLeaderValidator() {}

    /**
     * Checks a pod that is about to get the launcher.
     *
     * @param found the problems of its probes and its command
     */
    static void check(Pod pod, boolean needsForwardPort, List<String> found) throws AdmissionDeniedException {
        List<String> problems = new ArrayList<>();
        if (MemberPod.annotations(pod).containsKey(MemberPod.LEAD_ANNOTATION)
                && MemberPod.containers(pod).stream().allMatch(container -> container.getReadinessProbe() == null)) {
            problems.add("annotation " + MemberPod.LEAD_ANNOTATION + " requires a readinessProbe");
        }
        if (needsForwardPort && usesForwardPort(pod)) {
            problems.add(
                    "no container may use port " + MemberPod.FORWARD_PORT + ", which the sidecar needs for the probes");
        }
        problems.addAll(found);
        refuse(problems);
    }

    /**
     * Checks a pod that has its sidecar already: another webhook has changed it, or it is a copy. Without the launcher,
     * its command would run beside the leader's.
     */
    public static void checkInjected(Pod pod) throws AdmissionDeniedException {
        if (!MemberPod.annotations(pod).containsKey(MemberPod.RUN_ANNOTATION) && !MemberPod.runsWhileLeader(pod)) {
            return;
        }
        List<String> problems = new ArrayList<>();
        String remedy =
                ", and the pod has its sidecar already: create the pod from its original template, not from a copy of a pod";
        if (PodRun.LEAD_READY.equals(MemberPod.annotations(pod).get(MemberPod.LEAD_ANNOTATION))) {
            problems.add("annotation " + MemberPod.LEAD_ANNOTATION + " was added" + remedy);
        }
        if (MemberPod.annotations(pod).containsKey(MemberPod.STANDBY_CHECK_ANNOTATION)
                && !MemberPod.hasStandbyCheck(pod)) {
            problems.add("annotation " + MemberPod.STANDBY_CHECK_ANNOTATION + " was added" + remedy);
        }
        if (MemberPod.annotations(pod).containsKey(MemberPod.STOP_COMMAND_ANNOTATION)
                && !MemberPod.hasStopCommand(pod)) {
            problems.add("annotation " + MemberPod.STOP_COMMAND_ANNOTATION + " was added" + remedy);
        }
        for (Container container : MemberPod.members(pod)) {
            String named = "container " + AdmissionDenial.quoted(String.valueOf(container.getName()));
            if (!LauncherInjection.isIn(container) || !MemberPod.runsWhileLeader(pod)) {
                problems.add(named + " lacks the launcher" + remedy);
            } else {
                ProbeRewrite.notForwarded(pod, container)
                        .ifPresent(field ->
                                problems.add(named + " has got a " + field + " that would fail in a standby" + remedy));
            }
        }
        refuse(problems);
    }

    static boolean usesForwardPort(Pod pod) {
        return Stream.concat(MemberPod.containers(pod).stream(), MemberPod.initContainers(pod).stream())
                .flatMap(MemberPod::ports)
                .anyMatch(port -> port.getContainerPort() == MemberPod.FORWARD_PORT);
    }

    private static void refuse(List<String> problems) throws AdmissionDeniedException {
        if (!problems.isEmpty()) {
            throw new AdmissionDeniedException(
                    Reason.CANNOT_STAND_BY,
                    "with " + MemberPod.RUN_ANNOTATION + ": " + WhileLeaderOptions.VALUE + ", "
                            + String.join("; also, ", problems));
        }
    }
}
