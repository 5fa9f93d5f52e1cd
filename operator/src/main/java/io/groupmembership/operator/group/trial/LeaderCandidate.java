package io.groupmembership.operator.group.trial;

import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.group.follow.MemberRun;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.pod.ContainerInfo;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.PodInfo;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A pod that could lead its group, together with what the nodes report about it.
 *
 * @param answers false if it misses heartbeats
 */
record LeaderCandidate(PodInfo pod, Optional<MirroredMember> member, boolean leads, boolean answers) {
    Optional<PodInfo.TrialInfo> trial() {
        return pod.lead().trial();
    }

    boolean belongsTo(RevisionStatus revision) {
        return trial().filter(trial -> trial.revision().id().equals(revision.id()))
                .isPresent();
    }

    boolean leadsWithoutTrial(RevisionStatus revision) {
        return leads && trial().isEmpty() && pod.lead().revisionId().equals(revision.id());
    }

    boolean isNamedBy(RevisionStatus revision) {
        return revision.pod() != null && revision.pod().uid().equals(pod.uid().toString());
    }

    /** Returns the phase of the pod's revision. A pod without a trial counts as passed. */
    String phaseIn(List<RevisionStatus> revisions) {
        return revisions.stream()
                .filter(this::belongsTo)
                .map(RevisionStatus::phase)
                .findFirst()
                .orElse(trial().isEmpty() ? RevisionStatus.PASSED : RevisionStatus.UNTRIED);
    }

    /** Whether the pod's revision has passed, was promoted, or needs no trial. */
    boolean isEstablished(List<RevisionStatus> revisions) {
        return Set.of(RevisionStatus.PASSED, RevisionStatus.PROMOTED).contains(phaseIn(revisions));
    }

    /**
     * Whether the pod could take the lead. A drain for a trial does not count, because it ends as soon as the pod is
     * needed.
     */
    boolean canLead() {
        return pod.shouldBeMember()
                && answers
                && pod.run().isPresent()
                && member.filter(one -> one.run() == 0 || MemberRun.isCurrent(one, pod))
                        .filter(one -> leads || !one.isUnfit())
                        .filter(one -> pod.lead().drainedForTrial()
                                || !(one.isDrained() || pod.status().drained()))
                        .isPresent();
    }

    /**
     * Whether the pod would get the lead if the leader stopped now. A pod that is drained for a trial would not, and
     * only the end of its drain shows whether it is fit. Neither would one that pauses after a failure.
     */
    boolean isInLine() {
        return canLead() && token() != 0 && !pod.lead().drainedForTrial();
    }

    boolean serves() {
        return leads
                && pod.status().ready()
                && member.filter(MirroredMember::isReady).isPresent();
    }

    boolean keepsCrashing() {
        return pod.containers()
                .ofMember()
                .anyMatch(container ->
                        container.restarts() > 0 && !(container.state() instanceof ContainerState.Running));
    }

    long token() {
        return member.map(MirroredMember::leadOrder).orElse(0L);
    }

    RevisionStatus.TrialPod snapshot() {
        return new RevisionStatus.TrialPod(
                pod.name(),
                pod.uid().toString(),
                token(),
                pod.containers().ofMember().mapToInt(ContainerInfo::restarts).sum(),
                sidecar().mapToInt(ContainerInfo::restarts).sum());
    }

    boolean hasLostSidecarSince(RevisionStatus.TrialPod before) {
        return sidecar()
                .anyMatch(container -> container.restarts() > before.sidecarRestarts()
                        || !(container.state() instanceof ContainerState.Running));
    }

    /** How a container of its program has ended, if one has. */
    Optional<String> crashSince(RevisionStatus.TrialPod before) {
        boolean restarted = snapshot().restarts() > before.restarts();
        return pod.containers()
                .ofMember()
                .flatMap(container -> (container.state() instanceof ContainerState.Terminated end
                                ? Optional.of(end)
                                : container
                                        .lastEnd()
                                        .filter(_ -> restarted || container.state() instanceof ContainerState.Waiting))
                                .map(end -> "container " + container.name() + " exited with code " + end.exitCode()
                                        + (end.reason().isEmpty() ? "" : " (" + end.reason() + ")"))
                                .stream())
                .findFirst();
    }

    private Stream<ContainerInfo> sidecar() {
        return pod.containers().all().stream()
                .filter(container -> container.name().equals(MemberPod.SIDECAR_NAME));
    }
}
