package io.groupmembership.operator.group.sync;

import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupApiClient;
import io.groupmembership.operator.group.follow.Departure;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import io.groupmembership.protocol.api.SilentMembers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Polls the nodes for members that are missing heartbeats, and for the problems of groups. It must poll, because a
 * missed heartbeat creates no new view. It also remembers which pods were removed for their silence.
 */
public final class MemberHealthPoller implements WriteScheduler.Task<ClusterKey> {
    private final ObjectCache cache;
    private final GroupApiClient nodes;
    private final Consumer<GroupKey> onStatusChanged;

    /** The incarnations that are missing heartbeats, by group. */
    private volatile Map<GroupKey, Set<Long>> silent = Map.of();

    private volatile Map<GroupKey, List<GroupProblem>> problems = Map.of();

    /** The run that each pod had when it was removed as crashed, although the kubelet said that it was running. */
    private final Map<UUID, String> removed = new ConcurrentHashMap<>();

    public MemberHealthPoller(ObjectCache cache, GroupApiClient nodes, Consumer<GroupKey> onStatusChanged) {
        this.cache = cache;
        this.nodes = nodes;
        this.onStatusChanged = onStatusChanged;
    }

    public Set<Long> silentIncarnations(GroupKey group) {
        return silent.getOrDefault(group, Set.of());
    }

    public List<GroupProblem> problemsOf(GroupKey group) {
        return problems.getOrDefault(group, List.of());
    }

    /** Whether the last removal of the pod's present run was for silence. */
    public boolean wasRemovedForSilence(PodInfo pod) {
        return pod.run().filter(run -> run.equals(removed.get(pod.uid()))).isPresent();
    }

    public void onDeparted(GroupKey group, List<Departure> departures) {
        if (removed.isEmpty() && departures.stream().noneMatch(Departure::hasCrashed)) {
            return;
        }
        Map<String, Departure> byId =
                departures.stream().collect(Collectors.toMap(Departure::memberId, one -> one, (_, later) -> later));
        for (PodInfo pod : cache.podsOf(group)) {
            Optional.ofNullable(byId.get(pod.name()))
                    .ifPresent(gone -> pod.run()
                            .filter(_ -> gone.hasCrashed())
                            .ifPresentOrElse(run -> removed.put(pod.uid(), run), () -> removed.remove(pod.uid())));
        }
    }

    @Override
    public Decision decide(ClusterKey cluster) {
        return new Decision.Write(() -> {
            removed.keySet().removeIf(uid -> cache.pods().byUid(uid).isEmpty());
            Map<GroupKey, Set<Long>> before = silent;
            silent = nodes.silent().stream()
                    .collect(Collectors.groupingBy(
                            one -> new GroupKey(one.namespace(), one.group()),
                            Collectors.mapping(SilentMembers.Silent::incarnation, Collectors.toSet())));
            reportChanges(before, silent);
            Map<GroupKey, List<GroupProblem>> earlier = problems;
            problems = nodes.problems().stream()
                    .collect(Collectors.groupingBy(one -> new GroupKey(one.namespace(), one.group())));
            reportChanges(earlier, problems);
            return Outcome.REQUEUE;
        });
    }

    private <T> void reportChanges(Map<GroupKey, T> before, Map<GroupKey, T> after) {
        Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(group -> !Objects.equals(before.get(group), after.get(group)))
                .forEach(onStatusChanged);
    }
}
