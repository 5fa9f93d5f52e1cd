package io.groupmembership.operator.group.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.CurrentGroup;
import io.groupmembership.crds.GroupState;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.follow.GroupSummary;
import io.groupmembership.operator.pod.NonMemberReason;
import io.groupmembership.protocol.api.MemberState;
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

    /** Adds the state, its reasons and the roster to a status that already has the view and the conditions. */
    static GroupStatus addTo(GroupStatus status, GroupObservation observed) {
        MemberPodSummary roster = observed.roster();
        if (observed.reachability() == GroupObservation.Reachability.LOST
                || observed.group().isEmpty()) {
            return status.toBuilder()
                    .state(GroupState.NODES_UNREACHABLE)
                    .reason("NoNodeAnswers", observed.now())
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
        Optional<Condition> refusal =
                failed(status, Set.of(GroupStatus.READY)).stream().findFirst();
        List<WorkloadProblem> problems = observed.problems().stream()
                .filter(one -> group.members() > 0 || one.reason().equals("TrialFailed"))
                .toList();
        Optional<WorkloadProblem> worst = problems.stream().findFirst();
        List<String> faults = faults(status, group, roster, problems);
        String details = Stream.concat(
                        problems.stream().map(WorkloadProblem::message),
                        faults.isEmpty() ? Stream.of(states(roster, false)) : faults.stream())
                .collect(Collectors.joining("; "));
        String message = refusal.map(Condition::getMessage).orElse(details);
        Verdict verdict = refusal.map(refused -> new Verdict(GroupState.REFUSED, refused.getReason()))
                .orElseGet(() -> verdict(status, group, roster, problems));
        Instant began = worst.filter(one -> one.reason().equals(verdict.reason))
                .map(one -> since(one, status, observed.now()))
                .orElse(observed.now());
        boolean shardsAreKnown =
                observed.shards().map(seen -> seen.status().isPresent()).orElse(true);
        return status.toBuilder()
                .state(verdict.state)
                .reason(verdict.reason, began)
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

    private record Verdict(String state, @Nullable String reason) {}

    private static Verdict verdict(
            GroupStatus status, GroupSummary group, MemberPodSummary roster, List<WorkloadProblem> problems) {
        Optional<WorkloadProblem> worst = problems.stream()
                .filter(one -> !one.state().equals(GroupState.HEALTHY) && !isRebalancing(one.message(), roster))
                .findFirst();
        Optional<String> fault = worst.map(WorkloadProblem::reason)
                .or(() -> Conditions.find(status.conditions(), GroupStatus.NETWORK_BLOCKED)
                        .map(Condition::getType))
                .or(roster::fault);
        if (group.members() == 0) {
            return roster.pods() == 0
                    ? new Verdict(GroupState.EMPTY, "NoPods")
                    : new Verdict(GroupState.DOWN, fault.orElse("PodsStarting"));
        }
        boolean hasTrouble = roster.states().keySet().stream().anyMatch(MemberState::isTrouble);
        boolean nobodyServes = hasTrouble && roster.states().keySet().stream().allMatch(MemberState::isTrouble);
        if (nobodyServes && roster.pods() == 0 && roster.fault().isEmpty()) {
            return new Verdict(group.leader().isEmpty() ? GroupState.NO_LEADER : GroupState.DEGRADED, "PodsStopping");
        }
        if (group.leader().isEmpty()) {
            return new Verdict(
                    GroupState.NO_LEADER, roster.withoutSidecar() == group.members() ? "NoSidecar" : "NoCandidate");
        }
        if (WorkloadProblem.makeLeaderUnavailable(problems)) {
            return new Verdict(GroupState.UNAVAILABLE, problems.getFirst().reason());
        }
        if (nobodyServes) {
            return new Verdict(GroupState.DEGRADED, "NoMemberServes");
        }
        String activity = problems.stream()
                .map(WorkloadProblem::reason)
                .findFirst()
                .orElse(hasTrouble || roster.podsOut() > 0 ? "PodsChanging" : null);
        return fault.or(() -> conditionFault(status, roster))
                .map(reason -> new Verdict(GroupState.DEGRADED, reason))
                .orElseGet(() -> new Verdict(GroupState.HEALTHY, activity));
    }

    /** Finds a fault of the shards or a Service. A Service that waits for a handover has none. */
    private static Optional<String> conditionFault(GroupStatus status, MemberPodSummary roster) {
        return failed(status, WORKLOAD_CONDITIONS).stream()
                .filter(one -> !isRebalancing(one.getMessage(), roster))
                .filter(one -> !Set.of("PodTerminating", "Drained").contains(one.getReason()))
                .map(one -> one.getType().equals(GroupStatus.SHARDS_OWNED) ? "ShardsPending" : "NoEndpoints")
                .findFirst();
    }

    /** Whether shards are on their way to new pods. In a problem that the nodes report, only the text says so. */
    private static boolean isRebalancing(String message, MemberPodSummary roster) {
        return roster.startDeadline().isPresent() && message.endsWith("shards are being assigned");
    }

    private static List<String> faults(
            GroupStatus status, GroupSummary group, MemberPodSummary roster, List<WorkloadProblem> problems) {
        List<String> faults = new ArrayList<>();
        if (group.members() == 0) {
            faults.add("the group has no members");
        } else if (group.leader().isEmpty()
                && problems.stream().noneMatch(one -> one.reason().equals("NoCandidate"))) {
            faults.add(
                    roster.withoutSidecar() == group.members()
                            ? "no member may lead, because none has a sidecar: put the label into the pod template"
                            : "no member may lead");
        }
        if (roster.podsOut() > 0) {
            faults.add(roster.podsOut() + (roster.podsOut() == 1 ? " pod is out" : " pods are out"));
        }
        roster.out().stream()
                .filter(pod -> pod.reason().equals(NonMemberReason.JOIN_REFUSED))
                .findFirst()
                .ifPresent(pod -> faults.add("pod " + pod.name() + ": " + pod.message()));
        Optional.of(states(roster, true)).filter(text -> !text.isEmpty()).ifPresent(faults::add);
        Conditions.find(status.conditions(), GroupStatus.NETWORK_BLOCKED)
                .ifPresent(blocked -> faults.add(blocked.getMessage().split("\\. ", 2)[0] + ": see the condition "
                        + GroupStatus.NETWORK_BLOCKED));
        if (group.members() > 0) {
            failed(status, WORKLOAD_CONDITIONS).forEach(condition -> faults.add(condition.getMessage()));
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

    private static List<Condition> failed(GroupStatus status, Set<String> types) {
        return status.conditions().stream()
                .filter(condition -> types.contains(condition.getType())
                        && condition.getStatus().equals("False"))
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
