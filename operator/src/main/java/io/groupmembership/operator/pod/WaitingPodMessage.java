package io.groupmembership.operator.pod;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a pod waits, for {@code kubectl describe pod}. The kubelet's own event has only the status code of the
 * failed probe, not its body.
 *
 * @param reason the reason of the event, in CamelCase
 */
public record WaitingPodMessage(String reason, String message) {
    /** The usual time that a sidecar needs to start and join; before that, there is nothing to report. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

    private static final int MAX_MESSAGE_LENGTH = 1_000;

    public WaitingPodMessage {
        if (message.length() > MAX_MESSAGE_LENGTH) {
            message = message.substring(0, MAX_MESSAGE_LENGTH) + "…";
        }
    }

    /** @param cluster the cluster that the pod names, if it exists */
    public static Optional<WaitingPodMessage> of(
            WaitingPod pod, Optional<GroupMembershipCluster> cluster, Instant now) {
        if (now.isBefore(pod.since().plus(GRACE_PERIOD))) {
            return Optional.empty();
        }
        String logCommand = logCommand(pod.namespace(), pod.name());
        return Optional.of(
                switch (pod.startup()) {
                    case AGENT ->
                        new WaitingPodMessage(
                                "WaitingForAgent",
                                "The pod's containers wait for the sidecar, which does not answer its startup probe: see "
                                        + logCommand);
                    case MEMBER ->
                        new WaitingPodMessage(
                                "WaitingForMembership",
                                "The pod's containers wait until it is a member of group " + pod.group() + ": "
                                        + explain(pod.cluster(), cluster, logCommand));
                });
    }

    /** Why a pod whose application runs is not a member: a phrase. */
    public static String explainNotJoined(
            String namespace, String pod, Optional<ClusterKey> key, Optional<GroupMembershipCluster> cluster) {
        return explain(key, cluster, logCommand(namespace, pod));
    }

    private static String logCommand(String namespace, String pod) {
        return "kubectl logs -n " + namespace + " " + pod + " -c " + MemberPod.SIDECAR_NAME;
    }

    private static String explain(
            Optional<ClusterKey> key, Optional<GroupMembershipCluster> cluster, String logCommand) {
        String name = "GroupMembershipCluster "
                + key.map(ClusterKey::toString).orElse("(annotation " + MemberPod.CLUSTER_ANNOTATION + ")");
        if (cluster.isEmpty()) {
            return name + " does not exist";
        }
        Optional<Condition> ready =
                Conditions.find(cluster.get().getStatus().conditions(), GroupMembershipClusterStatus.READY);
        if (ready.filter(condition -> "True".equals(condition.getStatus())).isPresent()) {
            return name + " is ready, but the pod has not joined: see " + logCommand;
        }
        return name + " is not ready"
                + ready.map(condition ->
                                text(" (", condition.getReason(), ")") + text(": ", condition.getMessage(), ""))
                        .orElse("");
    }

    private static String text(String before, @Nullable String value, String after) {
        return value == null || value.isEmpty() ? "" : before + value + after;
    }
}
