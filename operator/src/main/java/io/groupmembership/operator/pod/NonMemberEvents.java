package io.groupmembership.operator.pod;

import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Writes events about pods that two sweeps in a row found not to be members: a pod needs a moment to join. */
public final class NonMemberEvents {
    /** The timeout of a sweep. Later sweeps reach the remaining pods, because they skip recently written events. */
    private static final Duration SWEEP_TIMEOUT = Duration.ofSeconds(5);

    private final EventWriter events;
    private final Function<ClusterKey, Optional<GroupMembershipCluster>> clusters;
    private final InstantSource clock;
    private Map<UUID, Instant> outsideSince = Map.of();

    /** @param clusters finds a cluster without a request */
    public NonMemberEvents(
            EventWriter events, Function<ClusterKey, Optional<GroupMembershipCluster>> clusters, InstantSource clock) {
        this.events = events;
        this.clusters = clusters;
        this.clock = clock;
    }

    public void sweep(Stream<PodInfo> pods, Predicate<PodInfo> isMember) {
        List<PodInfo> outside =
                pods.filter(NonMemberEvents::hasAgent).filter(isMember.negate()).toList();
        Instant now = clock.instant();
        Map<UUID, Instant> found = new HashMap<>();
        for (PodInfo pod : outside) {
            Instant since = outsideSince.get(pod.uid());
            found.put(pod.uid(), since == null ? now : since);
            if (since != null && clock.instant().isBefore(now.plus(SWEEP_TIMEOUT))) {
                write(pod, EventWriter.Type.ofWait(since, now));
            }
        }
        outsideSince = found;
    }

    private void write(PodInfo pod, EventWriter.Type eventType) {
        Optional<String> relabelled = NonMemberReason.relabelled(pod).map(NonMemberReason::message);
        events.write(
                EventWriter.pod(pod.namespace(), pod.name(), pod.uid().toString()),
                relabelled.isPresent() ? EventWriter.Type.WARNING : eventType,
                "Joining",
                "NoMember",
                "The pod is not a member of group " + pod.group() + ": " + relabelled.orElseGet(() -> explain(pod)));
    }

    /** Whether its sidecar runs, and so would join if it could. */
    private static boolean hasAgent(PodInfo pod) {
        return pod.injected()
                && pod.status().waiting().isEmpty()
                && pod.shouldBeMember()
                && pod.containers().all().stream()
                        .anyMatch(container -> container.sidecar()
                                && container.name().equals(MemberPod.SIDECAR_NAME)
                                && container.state() instanceof ContainerState.Running);
    }

    private String explain(PodInfo pod) {
        return pod.containers()
                .ofMember()
                .flatMap(container -> switch (container.state()) {
                    case ContainerState.Running _ -> Stream.of();
                    case ContainerState.Waiting(String reason) -> Stream.of(stopped(container, reason));
                    case ContainerState.Terminated ended -> Stream.of(stopped(container, ended.reason()));
                })
                .findFirst()
                .orElseGet(() -> WaitingPodMessage.explainNotJoined(
                        pod.namespace(),
                        pod.name(),
                        pod.cluster(),
                        pod.cluster().flatMap(clusters)));
    }

    private static String stopped(ContainerInfo container, String reason) {
        return "container " + container.name() + " is not running" + (reason.isEmpty() ? "" : ": " + reason);
    }
}
