package io.groupmembership.operator.pod;

import io.groupmembership.operator.injection.annotations.MemberPod;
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
public record NonMemberReason(String reason, String message) {
    public static final String JOIN_REFUSED = "JoinRefused";

    private static final int MAX_MESSAGE_LENGTH = 1_000;

    public NonMemberReason {
        if (message.length() > MAX_MESSAGE_LENGTH) {
            message = message.substring(0, MAX_MESSAGE_LENGTH) + "…";
        }
    }

    /**
     * @param cluster the cluster of the group
     * @param wasSilent whether its present run was removed because it did not answer
     * @param refusal why the nodes refuse it, or any further member of the group, if they do
     */
    public static NonMemberReason of(
            PodInfo pod, ClusterKey cluster, boolean wasSilent, Optional<NonMemberReason> refusal) {
        return misconfigured(pod, cluster)
                .or(() -> notRunning(pod))
                .or(() -> wasSilent ? Optional.of(silent(pod)) : refusal)
                .orElseGet(() -> new NonMemberReason(
                        "NotJoined",
                        "it runs, but has not joined. If that lasts, see "
                                + (pod.injected() ? logs(pod, MemberPod.SIDECAR_NAME) : describe(pod))));
    }

    /** @param reason as the nodes have told it to the pod's sidecar */
    public static NonMemberReason refused(String reason) {
        return new NonMemberReason(JOIN_REFUSED, "the nodes refuse its join, and its sidecar keeps trying: " + reason);
    }

    private static Optional<NonMemberReason> misconfigured(PodInfo pod, ClusterKey cluster) {
        if (pod.joinMethod() instanceof JoinMethod.None(String reason)) {
            return Optional.of(new NonMemberReason(
                    "NotInjected",
                    "it has no sidecar, and " + reason + ". Change that, or put the label into the pod's template"));
        }
        return relabelled(pod)
                .or(() -> pod.cluster()
                        .filter(other -> !other.equals(cluster))
                        .map(other -> new NonMemberReason(
                                "OtherCluster",
                                "it joins cluster " + other + ", but this group is in " + cluster
                                        + ". Create the pod again, or correct the Group's spec.clusterRef")));
    }

    static Optional<NonMemberReason> relabelled(PodInfo pod) {
        return pod.joinMethod() instanceof JoinMethod.Sidecar(String group, boolean _, boolean _)
                        && !group.equals(pod.group())
                ? Optional.of(new NonMemberReason(
                        "LabelChanged",
                        "its label was changed, but its sidecar can join only group " + group
                                + ". Change the label back, or create the pod again"))
                : Optional.empty();
    }

    /**
     * Explains why the pod's containers don't run. The sidecar is checked before the application, which waits for it.
     */
    private static Optional<NonMemberReason> notRunning(PodInfo pod) {
        if (pod.location().nodeName().isEmpty()) {
            return Optional.of(new NonMemberReason("NotScheduled", "no machine has taken it: see " + describe(pod)));
        }
        Optional<NonMemberReason> ofInit = pod.containers().failedInit().flatMap(init -> notRunning(pod, init));
        if (ofInit.isPresent()) {
            return ofInit;
        }
        return Stream.concat(
                        pod.containers().all().stream()
                                .filter(container ->
                                        container.sidecar() && container.name().equals(MemberPod.SIDECAR_NAME)),
                        pod.containers().ofMember())
                .flatMap(container -> notRunning(pod, container).stream())
                .findFirst();
    }

    private static Optional<NonMemberReason> notRunning(PodInfo pod, ContainerInfo container) {
        return switch (container.state()) {
            case ContainerState.Running _ -> Optional.empty();
            case ContainerState.Terminated end -> Optional.of(crashing(pod, container, end));
            case ContainerState.Waiting(String reason) ->
                container
                        .lastEnd()
                        .filter(_ -> reason.equals("CrashLoopBackOff"))
                        .map(end -> crashing(pod, container, end))
                        .or(() -> Optional.of(new NonMemberReason(
                                "NotStarted",
                                "container " + container.name() + " has not started"
                                        + (reason.isEmpty() ? "" : " (" + reason + ")") + ". If that lasts, see "
                                        + describe(pod))));
        };
    }

    private static NonMemberReason crashing(PodInfo pod, ContainerInfo container, ContainerState.Terminated end) {
        return new NonMemberReason(
                end.exitCode() == 0 ? "Exited" : "Crashing",
                "container " + container.name() + " exited with code " + end.exitCode()
                        + (end.reason().isEmpty() ? "" : " (" + end.reason() + ")") + ", restarts: "
                        + container.restarts()
                        + ". See " + logs(pod, container.name()));
    }

    private static NonMemberReason silent(PodInfo pod) {
        return new NonMemberReason(
                "Silent",
                "it was removed because it did not answer heartbeats. Check that machine "
                        + pod.location().nodeName()
                        + " is up, and that no NetworkPolicy or firewall keeps the nodes from its port "
                        + (pod.joinMethod() instanceof JoinMethod.Operator added ? added.port() : pod.heartbeatPort()));
    }

    private static String describe(PodInfo pod) {
        return "kubectl describe pod -n " + pod.namespace() + " " + pod.name();
    }

    private static String logs(PodInfo pod, String container) {
        return "kubectl logs -n " + pod.namespace() + " " + pod.name() + " -c " + container;
    }
}
