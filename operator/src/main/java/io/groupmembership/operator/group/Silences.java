package io.groupmembership.operator.group;

import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.Departure;
import io.groupmembership.operator.group.follow.GroupKey;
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
 * Knows who does not answer heartbeats: the members that are missing some now, and the pods that were removed for it.
 * It also knows the problems that the nodes see in groups.
 * It asks the nodes again and again, because a missed heartbeat is not a view.
 */
final class Silences implements WriteScheduler.Work<ClusterKey> {
    private final GroupObjects objects;
    private final NodeApi nodes;
    private final Consumer<GroupKey> statusChanged;

    /** Incarnations by group. */
    private volatile Map<GroupKey, Set<Long>> silent = Map.of();

    private volatile Map<GroupKey, List<GroupProblem>> problems = Map.of();

    /** The run that each pod had when it was removed as crashed, although the kubelet said that it was running. */
    private final Map<UUID, String> removed = new ConcurrentHashMap<>();

    Silences(GroupObjects objects, NodeApi nodes, Consumer<GroupKey> statusChanged) {
        this.objects = objects;
        this.nodes = nodes;
        this.statusChanged = statusChanged;
    }

    Set<Long> of(GroupKey group) {
        return silent.getOrDefault(group, Set.of());
    }

    List<GroupProblem> problemsOf(GroupKey group) {
        return problems.getOrDefault(group, List.of());
    }

    /** Whether the last removal of the pod's present run was for silence. */
    boolean wasRemoved(PodInfo pod) {
        return pod.run().filter(run -> run.equals(removed.get(pod.uid()))).isPresent();
    }

    void departed(GroupKey group, List<Departure> departures) {
        if (removed.isEmpty() && departures.stream().noneMatch(Departure::hasCrashed)) {
            return;
        }
        Map<String, Departure> byId =
                departures.stream().collect(Collectors.toMap(Departure::memberId, one -> one, (_, later) -> later));
        for (PodInfo pod : objects.podsOf(group)) {
            Optional.ofNullable(byId.get(pod.name()))
                    .ifPresent(gone -> pod.run()
                            .filter(_ -> gone.hasCrashed())
                            .ifPresentOrElse(run -> removed.put(pod.uid(), run), () -> removed.remove(pod.uid())));
        }
    }

    @Override
    public Turn decide(ClusterKey cluster) {
        return new Turn.Write(() -> {
            removed.keySet().removeIf(uid -> objects.pods().byUid(uid).isEmpty());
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
            return Outcome.AGAIN;
        });
    }

    private <T> void reportChanges(Map<GroupKey, T> before, Map<GroupKey, T> after) {
        Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(group -> !Objects.equals(before.get(group), after.get(group)))
                .forEach(statusChanged);
    }
}
