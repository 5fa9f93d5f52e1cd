package io.groupmembership.operator.group.status;

import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.NonMemberReason;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.MemberState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tells the normal start and stop of a pod from a fault. A start is limited by {@link #START_TIMEOUT}, and a stop by
 * the pod's grace period.
 */
final class Rollout {
    /** How long a new pod may take to join and become ready. Events about a waiting pod allow the same time. */
    static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private static final Set<String> NORMAL_WAITS = Set.of("", "ContainerCreating", "PodInitializing");
    private static final Set<String> NORMAL_ABSENCES = Set.of("NotScheduled", "NotStarted", "NotJoined");

    private Rollout() {}

    static boolean explains(PodInfo pod, NonMemberReason absence, Instant now) {
        return isStarting(pod, now) && NORMAL_ABSENCES.contains(absence.reason());
    }

    static boolean explains(PodInfo pod, MemberState state, Instant now) {
        return state == MemberState.NOT_READY
                ? isStarting(pod, now) || isStopping(pod)
                : state == MemberState.DRAINED && isStopping(pod);
    }

    static boolean isStopping(PodInfo pod) {
        return !pod.shouldBeMember() || pod.lead().drainedForTrial();
    }

    /** Returns when the next new pod's time to start runs out; empty if no pod is new. */
    static Optional<Instant> nextDeadline(List<PodInfo> pods, Instant now) {
        return pods.stream().map(Rollout::deadline).filter(now::isBefore).min(Comparator.naturalOrder());
    }

    private static boolean isStarting(PodInfo pod, Instant now) {
        return now.isBefore(deadline(pod))
                && pod.containers().failedInit().isEmpty()
                && pod.containers().all().stream()
                        .allMatch(container -> container.restarts() == 0 && isNormal(container.state()));
    }

    private static boolean isNormal(ContainerState state) {
        return state instanceof ContainerState.Waiting(String reason)
                ? NORMAL_WAITS.contains(reason)
                : state instanceof ContainerState.Running;
    }

    private static Instant deadline(PodInfo pod) {
        return pod.status().createdAt().plus(START_TIMEOUT);
    }
}
