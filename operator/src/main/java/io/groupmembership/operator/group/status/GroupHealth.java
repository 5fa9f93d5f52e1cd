package io.groupmembership.operator.group.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.CurrentGroup;
import io.groupmembership.crds.GroupState;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.follow.GroupSummary;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of a group's status that people read first: its state, the reasons, and who is in. */
final class GroupHealth {
    private static final int MAX_NAMES = 3;
    private static final int MAX_MESSAGE_LENGTH = 2_000;
    private static final Set<String> WORKLOAD_CONDITIONS =
            Set.of(GroupStatus.SHARDS_OWNED, GroupStatus.SERVICE_BOUND, GroupStatus.LEADER_SERVICE_BOUND);

    private GroupHealth() {}

    /** Adds the state, the message and the roster to a status that already has the view and the conditions. */
    static GroupStatus addTo(GroupStatus status, GroupObservation observed) {
        MemberPodSummary roster = observed.roster();
        if (observed.reachability() == GroupObservation.Reachability.LOST
                || observed.group().isEmpty()) {
            return status.toBuilder()
                    .state(GroupState.NODES_UNREACHABLE)
                    .message("no node of cluster " + observed.cluster()
                            + " can be read, so the members and the leader in"
                            + " this status are the last known ones. See kubectl describe gmc -n "
                            + observed.cluster().namespace() + " "
                            + observed.cluster().name())
                    .pods("?/" + roster.pods())
                    .current(null)
                    .build();
        }
        GroupSummary group = observed.group().get();
        Optional<String> refusal =
                failed(status, Set.of(GroupStatus.READY)).stream().findFirst();
        List<WorkloadProblem> problems = observed.problems().stream()
                .filter(one -> group.members() > 0 || one.reason().equals("TrialFailed"))
                .toList();
        Optional<WorkloadProblem> worst = problems.stream().findFirst();
        List<String> faults = faults(status, group, roster, problems);
        String message = refusal.orElseGet(() -> Stream.concat(
                        problems.stream().map(WorkloadProblem::message),
                        faults.isEmpty() ? Stream.of(states(roster, false)) : faults.stream())
                .collect(Collectors.joining("; ")));
        boolean shardsAreKnown =
                observed.shards().map(seen -> seen.status().isPresent()).orElse(true);
        return status.toBuilder()
                .state(refusal.isPresent() ? GroupState.REFUSED : state(group, roster, faults, worst))
                .message(message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)))
                .pods(roster.pods() - roster.podsOut() + "/" + roster.pods())
                .current(new CurrentGroup(
                        group.members(),
                        group.leader().orElse(null),
                        Optional.ofNullable(status.shards())
                                .filter(_ -> shardsAreKnown)
                                // the last reading may still count the shards of a member that is gone
                                .map(shards -> roster.ownedShards().orElse(shards.owned()) + "/" + shards.count())
                                .orElse(null),
                        names(group),
                        roster.listed(),
                        more(group.members(), roster.listed()),
                        roster.out(),
                        more(roster.podsOut(), roster.out()),
                        worst.map(WorkloadProblem::reason).orElse(null),
                        worst.map(one -> since(one, status, observed.now())).orElse(null)))
                .build();
    }

    /**
     * Returns when the problem began. The time is kept while the reason stays the same, because each node reports a
     * slightly different one.
     */
    private static Instant since(WorkloadProblem problem, GroupStatus before, Instant now) {
        return Optional.ofNullable(before.current())
                .filter(current -> problem.reason().equals(current.reason()))
                .map(CurrentGroup::since)
                .or(problem::since)
                .orElse(now.truncatedTo(ChronoUnit.SECONDS));
    }

    private static String state(
            GroupSummary group, MemberPodSummary roster, List<String> faults, Optional<WorkloadProblem> worst) {
        if (group.members() == 0) {
            return roster.pods() == 0 ? GroupState.EMPTY : GroupState.DOWN;
        }
        if (group.leader().isEmpty()) {
            return GroupState.NO_LEADER;
        }
        return worst.map(WorkloadProblem::state)
                .filter(state -> !state.equals(GroupState.HEALTHY))
                .orElse(faults.isEmpty() ? GroupState.HEALTHY : GroupState.DEGRADED);
    }

    private static List<String> faults(
            GroupStatus status, GroupSummary group, MemberPodSummary roster, List<WorkloadProblem> problems) {
        List<String> faults = new ArrayList<>();
        if (group.members() == 0) {
            faults.add("the group has no members");
        } else if (group.leader().isEmpty()
                && problems.stream().noneMatch(one -> one.reason().equals("NoCandidate"))) {
            faults.add("no member may lead: each is drained, not ready, or has no sidecar");
        }
        if (roster.podsOut() > 0) {
            faults.add(roster.podsOut() + (roster.podsOut() == 1 ? " pod is out" : " pods are out"));
        }
        Optional.of(states(roster, true)).filter(text -> !text.isEmpty()).ifPresent(faults::add);
        Conditions.find(status.conditions(), GroupStatus.NETWORK_BLOCKED)
                .ifPresent(blocked -> faults.add(blocked.getMessage().split("\\. ", 2)[0] + ": see the condition "
                        + GroupStatus.NETWORK_BLOCKED));
        if (group.members() > 0) {
            faults.addAll(failed(status, WORKLOAD_CONDITIONS));
        }
        return faults;
    }

    /** Counts the members by state, as in "members: 1 not ready, 2 drained"; empty if there are none. */
    private static String states(MemberPodSummary roster, boolean inTrouble) {
        String counts = roster.states().entrySet().stream()
                .filter(count -> count.getKey().isTrouble() == inTrouble)
                .map(count -> count.getValue() + " " + count.getKey().words())
                .collect(Collectors.joining(", "));
        return counts.isEmpty() ? "" : "members: " + counts;
    }

    private static List<String> failed(GroupStatus status, Set<String> types) {
        return status.conditions().stream()
                .filter(condition -> types.contains(condition.getType())
                        && condition.getStatus().equals("False"))
                .map(Condition::getMessage)
                .toList();
    }

    /** Lists the first members, in the way that kubectl shows the endpoints of a Service. */
    private static @Nullable String names(GroupSummary group) {
        List<String> first = group.firstIds().stream().limit(MAX_NAMES).toList();
        int more = group.members() - first.size();
        return first.isEmpty() ? null : String.join(",", first) + (more > 0 ? " + " + more + " more" : "");
    }

    private static @Nullable Integer more(int all, List<?> listed) {
        return all > listed.size() ? all - listed.size() : null;
    }
}
