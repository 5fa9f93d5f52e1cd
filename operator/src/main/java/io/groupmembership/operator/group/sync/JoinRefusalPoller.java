package io.groupmembership.operator.group.sync;

import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.client.http.Transport;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.Problem;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Asks the sidecars of pods that run, but are not members, whether the nodes refuse their joins. Only a sidecar knows
 * every refusal: the nodes can't tell whose token is invalid, and a sidecar that keeps trying changes nothing in its pod.
 */
public final class JoinRefusalPoller implements WriteScheduler.Task<ClusterKey> {
    private static final int MAX_PODS_PER_ROUND = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** One pod to ask, and its last answer. */
    private static final class Sidecar {
        final GroupKey group;
        final URI url;
        volatile long askedInRound;
        volatile Optional<String> refusal = Optional.empty();

        Sidecar(GroupKey group, URI url, long round) {
            this.group = group;
            this.url = url;
            this.askedInRound = round;
        }
    }

    private final Transport transport;
    private final Consumer<GroupKey> onStatusChanged;
    private final Map<GroupKey, Map<UUID, Sidecar>> sidecars = new ConcurrentHashMap<>();
    private volatile long round;

    public JoinRefusalPoller(Transport transport, Consumer<GroupKey> onStatusChanged) {
        this.transport = transport;
        this.onStatusChanged = onStatusChanged;
    }

    /** Sets which of a group's pods are asked from now on, and forgets its other pods. */
    public void track(GroupKey group, List<PodInfo> pods) {
        Map<UUID, Sidecar> before = sidecars.getOrDefault(group, Map.of());
        Map<UUID, Sidecar> now = pods.stream()
                .filter(pod -> !pod.location().ips().isEmpty())
                .collect(Collectors.toMap(
                        PodInfo::uid,
                        pod -> Optional.ofNullable(before.get(pod.uid()))
                                .filter(known -> known.url.equals(url(pod)))
                                .orElseGet(() -> new Sidecar(group, url(pod), round))));
        if (now.isEmpty()) {
            sidecars.remove(group);
        } else {
            sidecars.put(group, now);
        }
    }

    private static URI url(PodInfo pod) {
        return URI.create("http://" + new HostPort(pod.location().ips().getFirst(), pod.heartbeatPort()));
    }

    /** Why the nodes refuse this pod, in their own words; empty if they don't, or if its sidecar has not told. */
    public Optional<String> refusalOf(GroupKey group, PodInfo pod) {
        return Optional.ofNullable(sidecars.getOrDefault(group, Map.of()).get(pod.uid()))
                .flatMap(sidecar -> sidecar.refusal);
    }

    @Override
    public Decision decide(ClusterKey cluster) {
        return new Decision.Write(() -> {
            poll();
            return Outcome.REQUEUE;
        });
    }

    /** Asks the pods that have waited longest. A pod is asked in every second round at most, so new pods join first. */
    void poll() throws InterruptedException {
        long last = round;
        round = last + 1;
        List<Callable<Sidecar>> calls = sidecars.values().stream()
                .flatMap(ofGroup -> ofGroup.values().stream())
                .filter(sidecar -> sidecar.askedInRound < last)
                .sorted(Comparator.comparingLong(sidecar -> sidecar.askedInRound))
                .limit(MAX_PODS_PER_ROUND)
                .<Callable<Sidecar>>map(sidecar -> () -> ask(sidecar))
                .toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            threads.invokeAll(calls);
        }
    }

    private Sidecar ask(Sidecar sidecar) throws InterruptedException {
        sidecar.askedInRound = round;
        Optional<String> refusal = readRefusal(sidecar.url);
        if (!refusal.equals(sidecar.refusal)) {
            sidecar.refusal = refusal;
            onStatusChanged.accept(sidecar.group);
        }
        return sidecar;
    }

    private Optional<String> readRefusal(URI url) throws InterruptedException {
        try {
            Answer answer = transport.send(url, Request.get("/readyz"), TIMEOUT);
            return answer.problem()
                    .filter(_ -> answer.code().equals("join-refused"))
                    .map(Problem::detail)
                    .map(detail -> detail.replaceAll("\\p{Cntrl}+", " "));
        } catch (IOException e) {
            // a NetworkPolicy may keep the operator out, and the Group then points to the sidecar's log
            return Optional.empty();
        }
    }
}
