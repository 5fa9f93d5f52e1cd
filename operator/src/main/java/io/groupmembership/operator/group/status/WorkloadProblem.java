package io.groupmembership.operator.group.status;

import io.groupmembership.crds.GroupState;
import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.group.follow.MemberRun;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.trial.RevisionStateMachine;
import io.groupmembership.operator.group.trial.TrialEvent;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A problem with a group's work: one that the nodes report, or one that only its pods show.
 *
 * @param state the best {@link GroupState} that a group with this problem can have
 * @param since empty if only the operator knows the problem
 */
public record WorkloadProblem(String reason, String message, String state, Optional<Instant> since) {

    private static final List<String> WORST_FIRST =
            List.of(GroupState.UNAVAILABLE, GroupState.DEGRADED, GroupState.HEALTHY);
    private static final Set<String> HANDOVER_STEPS = Set.of("LeaderHandingOver", "LeaderNotReady", "LeaderNotRunning");

    /**
     * Collects a group's problems, the worst first. Among equally bad ones, those of the pods come first, because they
     * name the cause of what the nodes see.
     *
     * @param unfit the pods that fail their standby check
     * @param hints what may keep those from becoming fit while nobody leads
     */
    public static List<WorkloadProblem> of(
            List<GroupProblem> reported,
            Optional<MirroredMember> leader,
            List<PodInfo> pods,
            List<RevisionStatus> revisions,
            List<PodInfo> unfit,
            List<String> hints) {
        // the nodes don't know the command of a member that joined below format level 8, but its pod does
        boolean leaderHasCommand = pods.stream()
                .anyMatch(pod -> pod.lead().runsWhileLeader()
                        && leader.flatMap(MirroredMember::podUid).equals(Optional.of(pod.uid())));
        // the report may be older than the view
        List<GroupProblem> current = reported.stream()
                .filter(problem -> !problem.work().equals(GroupProblem.LEAD)
                        || Optional.ofNullable(problem.incarnation()).equals(leader.map(MirroredMember::incarnation)))
                .filter(problem -> !(leaderHasCommand && problem.reason().equals("LeaderHasNoCommand")))
                // a warning about the leader must not hide idle shards, although both only degrade the group
                .sorted(Comparator.comparing(problem -> !problem.severity().equals(GroupProblem.CRITICAL)))
                .toList();
        boolean leaderIsStopping = pods.stream()
                .anyMatch(pod -> Rollout.isStopping(pod)
                        && leader.flatMap(MirroredMember::podUid).equals(Optional.of(pod.uid())));
        boolean isHandover = leaderIsStopping || revisions.stream().anyMatch(RevisionStateMachine::isOnTrial);
        return Stream.of(
                        leader.flatMap(one -> ofLeader(one, pods, current, revisions)).stream(),
                        current.stream().map(problem -> ofNodes(problem, hints)),
                        ofTrials(pods, revisions, unfit).stream())
                .flatMap(some -> some)
                .map(problem -> isHandover ? problem.duringHandover() : problem)
                .sorted(Comparator.comparingInt(problem -> WORST_FIRST.indexOf(problem.state)))
                .toList();
    }

    /** The steps of a planned handover are normal, unless they leave work undone that needs the leader. */
    private WorkloadProblem duringHandover() {
        return state.equals(GroupState.DEGRADED) && HANDOVER_STEPS.contains(reason)
                ? new WorkloadProblem(reason, message, GroupState.HEALTHY, since)
                : this;
    }

    static boolean makeLeaderUnavailable(List<WorkloadProblem> problems) {
        return problems.stream().anyMatch(problem -> problem.state.equals(GroupState.UNAVAILABLE));
    }

    private static WorkloadProblem ofNodes(GroupProblem problem, List<String> hints) {
        String state = problem.stopsLead()
                ? GroupState.UNAVAILABLE
                : problem.severity().equals(GroupProblem.INFO) ? GroupState.HEALTHY : GroupState.DEGRADED;
        String message = problem.reason().equals("NoCandidate") && !hints.isEmpty()
                ? problem.detail() + "; " + String.join("; ", hints)
                : problem.detail();
        return new WorkloadProblem(problem.reason(), message, state, Optional.of(Instant.parse(problem.since())));
    }

    private static Optional<WorkloadProblem> ofLeader(
            MirroredMember leader, List<PodInfo> pods, List<GroupProblem> reported, List<RevisionStatus> revisions) {
        if (leader.run() == 0) {
            // it need not be a pod with the label
            return Optional.empty();
        }
        PodInfo pod = pods.stream()
                .filter(one -> leader.podUid().equals(Optional.of(one.uid())))
                .findFirst()
                .orElse(null);
        boolean usesLead = leader.isStandby()
                || reported.stream().anyMatch(GroupProblem::stopsLead)
                || pods.stream().anyMatch(one -> one.lead().runsWhileLeader() || one.leadsWhenReady());
        String state = usesLead ? GroupState.UNAVAILABLE : GroupState.DEGRADED;
        String name = " of the leader " + leader.memberId();
        if (pod == null) {
            return ofOperator("LeaderPodGone", "the pod" + name + " is gone, or has lost its label", state);
        }
        if (!MemberRun.isCurrent(leader, pod)) {
            return ofOperator("LeaderNotRunning", "a container" + name + " has ended", state);
        }
        if (reported.stream().anyMatch(problem -> problem.reason().equals("LeaderReplaced"))
                || pod.containers().all().stream()
                        .anyMatch(container -> container.name().equals(MemberPod.SIDECAR_NAME)
                                && !(container.state() instanceof ContainerState.Running))) {
            return ofOperator("SidecarRestarted", "the sidecar" + name + " has ended or was restarted", state);
        }
        boolean isExplained =
                reported.stream().anyMatch(problem -> problem.work().equals(GroupProblem.LEAD));
        // a pod on trial works, but is not ready for Kubernetes
        boolean isOnTrial = revisions.stream()
                .anyMatch(revision -> RevisionStateMachine.isOnTrial(revision)
                        && TrialEvent.podOf(revision).equals(pod.name()));
        return usesLead && !isExplained && !((pod.status().ready() || isOnTrial) && leader.isReady())
                ? ofOperator("LeaderNotReady", "the pod" + name + " is not ready", state)
                : Optional.empty();
    }

    private static Optional<WorkloadProblem> ofTrials(
            List<PodInfo> pods, List<RevisionStatus> revisions, List<PodInfo> unfit) {
        Set<String> present = pods.stream()
                .filter(PodInfo::shouldBeMember)
                .flatMap(pod -> pod.lead().trial().stream())
                .map(trial -> trial.revision().id())
                .collect(Collectors.toSet());
        return revisions.stream()
                .filter(revision -> present.contains(revision.id()))
                .flatMap(revision -> ofUnfit(revision, pods, unfit).or(() -> ofTrial(revision)).stream())
                .min(Comparator.comparingInt((WorkloadProblem problem) -> WORST_FIRST.indexOf(problem.state))
                        .thenComparing(WorkloadProblem::message));
    }

    /** Reports a revision that waits for its trial because all its pods are unfit. */
    private static Optional<WorkloadProblem> ofUnfit(RevisionStatus revision, List<PodInfo> pods, List<PodInfo> unfit) {
        List<PodInfo> own = pods.stream()
                .filter(pod -> pod.shouldBeMember()
                        && pod.lead()
                                .trial()
                                .filter(trial -> trial.revision().id().equals(revision.id()))
                                .isPresent())
                .toList();
        if (!revision.phase().equals(RevisionStatus.UNTRIED) || !unfit.containsAll(own)) {
            return Optional.empty();
        }
        return own.stream()
                .min(Comparator.comparing(PodInfo::name))
                .flatMap(pod -> ofOperator(
                        "AwaitingFitPod",
                        "the trial of revision " + revision.name() + " begins once one of its pods passes its standby"
                                + " check. See kubectl logs -n " + pod.namespace() + " " + pod.name() + " -c "
                                + MemberPod.SIDECAR_NAME,
                        GroupState.HEALTHY));
    }

    private static Optional<WorkloadProblem> ofTrial(RevisionStatus revision) {
        String pod = TrialEvent.podOf(revision);
        return switch (revision.phase()) {
            case RevisionStatus.FAILED ->
                ofOperator(
                        "TrialFailed",
                        "revision " + revision.name() + " has failed its trial: " + revision.message()
                                + ". To try again, delete pod " + pod,
                        GroupState.DEGRADED);
            case RevisionStatus.WAITING, RevisionStatus.LEADING ->
                ofOperator(
                        "OnTrial",
                        "pods of a new revision are not ready until " + pod + " has passed its trial",
                        GroupState.HEALTHY);
            case RevisionStatus.UNTRIED ->
                ofOperator("OnTrial", TrialEvent.interruption(revision), GroupState.HEALTHY)
                        .filter(_ -> revision.message() != null);
            case RevisionStatus.PREVIEW ->
                ofOperator(
                        "Preview",
                        "revision " + revision.name() + " leads once the pods of the present one are gone",
                        GroupState.HEALTHY);
            default -> Optional.empty();
        };
    }

    private static Optional<WorkloadProblem> ofOperator(String reason, String message, String state) {
        return Optional.of(new WorkloadProblem(reason, message, state, Optional.empty()));
    }
}
