package io.groupmembership.operator.pod;

import io.groupmembership.operator.injection.WaitingMessage;
import io.groupmembership.operator.injection.WayIn;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why a labelled pod is not a member of its group.
 *
 * @param reason one word in CamelCase
 * @param message why, and what to do
 */
public record PodAbsence(String reason, String message) {
    private static final int MESSAGE_CHARACTERS = 1_000;

    public PodAbsence {
        if (message.length() > MESSAGE_CHARACTERS) {
            message = message.substring(0, MESSAGE_CHARACTERS) + "…";
        }
    }

    /**
     * @param cluster of the group
     * @param wasSilent whether its present run was removed because it did not answer
     * @param refusal why the nodes refuse any further member of the group, if they do
     */
    public static PodAbsence of(PodInfo pod, ClusterKey cluster, boolean wasSilent, Optional<PodAbsence> refusal) {
        return misfit(pod, cluster)
                .or(() -> notRunning(pod))
                .or(() -> wasSilent ? Optional.of(silent(pod)) : refusal)
                .orElseGet(() -> new PodAbsence(
                        "NotJoined",
                        "it runs, but has not joined. If that lasts, see "
                                + (pod.injected() ? logs(pod, WaitingMessage.SIDECAR) : describe(pod))));
    }

    private static Optional<PodAbsence> misfit(PodInfo pod, ClusterKey cluster) {
        if (pod.wayIn() instanceof WayIn.None(String why)) {
            return Optional.of(new PodAbsence(
                    "NotInjected",
                    "it has no sidecar, and " + why + ". Change that, or put the label into the pod's template"));
        }
        return relabelled(pod)
                .or(() -> pod.cluster()
                        .filter(other -> !other.equals(cluster))
                        .map(other -> new PodAbsence(
                                "OtherCluster",
                                "it joins cluster " + other + ", but this group is in " + cluster
                                        + ". Create the pod again, or correct the Group's spec.clusterRef")));
    }

    static Optional<PodAbsence> relabelled(PodInfo pod) {
        return pod.wayIn() instanceof WayIn.Sidecar(String group, boolean _, boolean _) && !group.equals(pod.group())
                ? Optional.of(new PodAbsence(
                        "LabelChanged",
                        "its label was changed, but its sidecar can join only group " + group
                                + ". Change the label back, or create the pod again"))
                : Optional.empty();
    }

    /** The sidecar comes first, because the other containers wait for it. */
    private static Optional<PodAbsence> notRunning(PodInfo pod) {
        if (pod.nodeName().isEmpty()) {
            return Optional.of(new PodAbsence("NotScheduled", "no machine has taken it: see " + describe(pod)));
        }
        Optional<PodAbsence> ofInit = pod.failedInit().flatMap(init -> notRunning(pod, init));
        if (ofInit.isPresent()) {
            return ofInit;
        }
        return Stream.concat(
                        pod.containers().stream()
                                .filter(one -> one.sidecar() && one.name().equals(WaitingMessage.SIDECAR)),
                        pod.containers().stream()
                                .filter(one ->
                                        !one.sidecar() && pod.memberContainers().contains(one.name())))
                .flatMap(container -> notRunning(pod, container).stream())
                .findFirst();
    }

    private static Optional<PodAbsence> notRunning(PodInfo pod, ContainerInfo container) {
        return switch (container.state()) {
            case ContainerState.Running _ -> Optional.empty();
            case ContainerState.Terminated end -> Optional.of(crashing(pod, container, end));
            case ContainerState.Waiting(String reason) ->
                container
                        .lastEnd()
                        .filter(_ -> reason.equals("CrashLoopBackOff"))
                        .map(end -> crashing(pod, container, end))
                        .or(() -> Optional.of(new PodAbsence(
                                "NotStarted",
                                "container " + container.name() + " has not started"
                                        + (reason.isEmpty() ? "" : " (" + reason + ")") + ". If that lasts, see "
                                        + describe(pod))));
        };
    }

    private static PodAbsence crashing(PodInfo pod, ContainerInfo container, ContainerState.Terminated end) {
        return new PodAbsence(
                end.exitCode() == 0 ? "Exited" : "Crashing",
                "container " + container.name() + " exited with code " + end.exitCode()
                        + (end.reason().isEmpty() ? "" : " (" + end.reason() + ")") + ", restarts: "
                        + container.restarts()
                        + ". See " + logs(pod, container.name()));
    }

    private static PodAbsence silent(PodInfo pod) {
        return new PodAbsence(
                "Silent",
                "it was removed because it did not answer heartbeats. Check that machine " + pod.nodeName()
                        + " is up, and that no NetworkPolicy or firewall keeps the nodes from its port "
                        + (pod.wayIn() instanceof WayIn.Operator added ? added.port() : pod.heartbeatPort()));
    }

    private static String describe(PodInfo pod) {
        return "kubectl describe pod -n " + pod.namespace() + " " + pod.name();
    }

    private static String logs(PodInfo pod, String container) {
        return "kubectl logs -n " + pod.namespace() + " " + pod.name() + " -c " + container;
    }
}
