package io.groupmembership.operator.pod;

import io.groupmembership.crds.GroupMembershipCluster;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Writes events about waiting pods. Call {@link #sweep} about every ten seconds, because a waiting pod does not change.
 * A sweep ends after {@link #SWEEP_TIMEOUT}; the next ones continue, because recent events are not repeated.
 */
public final class WaitingPodEvents {
    static final Duration SWEEP_TIMEOUT = Duration.ofSeconds(5);

    private final EventWriter events;
    private final Function<ClusterKey, Optional<GroupMembershipCluster>> clusters;
    private final InstantSource clock;

    /** @param clusters finds a cluster without a request */
    public WaitingPodEvents(
            EventWriter events, Function<ClusterKey, Optional<GroupMembershipCluster>> clusters, InstantSource clock) {
        this.events = events;
        this.clusters = clusters;
        this.clock = clock;
    }

    /** @param pods all waiting pods, in any order */
    public void sweep(Stream<WaitingPod> pods) {
        Instant end = clock.instant().plus(SWEEP_TIMEOUT);
        Iterator<WaitingPod> rest = pods.iterator();
        while (rest.hasNext() && clock.instant().isBefore(end)) {
            WaitingPod pod = rest.next();
            WaitingPodMessage.of(pod, pod.cluster().flatMap(clusters), clock.instant())
                    .ifPresent(message -> events.write(
                            EventWriter.pod(pod.namespace(), pod.name(), pod.uid()),
                            EventWriter.Type.ofWait(pod.since(), clock.instant()),
                            "Waiting",
                            message.reason(),
                            message.message()));
        }
    }
}
