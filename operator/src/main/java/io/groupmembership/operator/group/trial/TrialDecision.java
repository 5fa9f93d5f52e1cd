package io.groupmembership.operator.group.trial;

import static io.groupmembership.crds.RevisionStatus.FAILED;
import static io.groupmembership.crds.RevisionStatus.LEADING;
import static io.groupmembership.crds.RevisionStatus.PASSED;
import static io.groupmembership.crds.RevisionStatus.PREVIEW;
import static io.groupmembership.crds.RevisionStatus.PROMOTED;
import static io.groupmembership.crds.RevisionStatus.UNTRIED;
import static io.groupmembership.crds.RevisionStatus.WAITING;

import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The next step that follows from a group's {@link RevisionStateMachine}. It uses only moves of the lead and drains, so
 * it can't cause two leaders.
 *
 * <ol>
 *   <li>A change of state is stored before anything is done about it.
 *   <li>The pods of a revision that has passed are told so.
 *   <li>The pod on trial gets the lead. A leader that does not yield is drained meanwhile.
 *   <li>Failed revisions and previews are drained while an established pod can lead: one that has passed, or has no
 *       trial.
 *   <li>If the group preempts, pods with a higher priority are drained before they would interrupt a trial.
 *   <li>Between trials, a leader that stays unready hands over to an established pod, if it has asked for that.
 *   <li>A leader is drained or asked to hand over only for a pod that is in line for the lead.
 * </ol>
 *
 * @param preempts whether a member with a higher priority takes the lead back
 */
record TrialDecision(RevisionStateMachine revisions, boolean preempts) {
    private static final Duration YIELD_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration HOOK_TIMEOUT = Duration.ofMinutes(2);

    /** The nodes preempt after 30 s at the earliest. */
    private static final Duration PREEMPTS_AFTER = Duration.ofSeconds(20);

    sealed interface Step {
        record Store(List<RevisionStatus> revisions, List<TrialEvent> reports) implements Step {}

        /** @param value empty to remove the annotation */
        record Annotate(PodInfo pod, String key, String value) implements Step {}

        record MoveLead(PodInfo pod, Optional<TrialEvent> report) implements Step {}

        /** @param needsRecheck whether time alone may call for another step */
        record Nothing(boolean needsRecheck) implements Step {}
    }

    Step next() {
        List<RevisionStatus> next = revisions.next();
        return next.equals(revisions.stored())
                ? stepForStoredState()
                : new Step.Store(next, TrialEvent.of(revisions.stored(), next, hasEstablished()));
    }

    /** The step that the stored states call for. */
    Step stepForStoredState() {
        Optional<RevisionStatus> trial = revisions.stored().stream()
                .filter(RevisionStateMachine::isOnTrial)
                .findFirst();
        return annotatePassedPod()
                .or(() -> updateDrains(trial))
                .or(() -> revisions.leaderTerminates()
                        ? Optional.empty()
                        : trial.map(this::moveTo).orElseGet(this::replaceUnreadyLeader))
                .orElseGet(() -> new Step.Nothing(trial.isPresent()
                        || !revisions.history().serves()
                        || revisions.stored().stream().anyMatch(revisions::isObsolete)
                        || revisions
                                .livePods()
                                .anyMatch(candidate -> !candidate.answers() || isIn(candidate, UNTRIED, PROMOTED))));
    }

    private boolean isIn(LeaderCandidate candidate, String... phases) {
        return List.of(phases).contains(candidate.phaseIn(revisions.stored()));
    }

    private boolean hasEstablished() {
        return revisions.established().anyMatch(LeaderCandidate::canLead);
    }

    private Optional<LeaderCandidate> tried(RevisionStatus trial) {
        return revisions
                .livePods()
                .filter(candidate -> candidate.isNamedBy(trial) && candidate.canLead())
                .findFirst();
    }

    private Optional<Step> annotatePassedPod() {
        return revisions
                .livePods()
                .filter(candidate -> candidate
                                .trial()
                                .filter(trial -> !trial.state().equals("passed"))
                                .isPresent()
                        && isIn(candidate, PASSED))
                .findFirst()
                .map(candidate -> new Step.Annotate(candidate.pod(), PodTrial.STATE_ANNOTATION, "passed"));
    }

    /**
     * Whether the kubelet has had time to report a crash. If the lead has just changed, the pod may have led and
     * crashed already.
     */
    private boolean isSettled(RevisionStatus trial) {
        Instant changed = revisions.history().leadsSince();
        return !changed.isAfter(trial.since())
                || !revisions.now().isBefore(changed.plus(RevisionStateMachine.CRASH_REPORT_DELAY));
    }

    private Optional<Step> moveTo(RevisionStatus trial) {
        return tried(trial)
                .filter(candidate -> trial.phase().equals(WAITING) && isSettled(trial) && candidate.isInLine())
                .map(candidate -> new Step.MoveLead(candidate.pod(), Optional.empty()));
    }

    private Optional<Step> replaceUnreadyLeader() {
        return revisions
                .established()
                .filter(candidate -> candidate.leads()
                        && candidate.pod().lead().handsOverIfUnready()
                        && revisions
                                .history()
                                .staysUnready(candidate.pod().lead().startTimeout(), revisions.now()))
                .findFirst()
                .flatMap(leader -> revisions
                        .established()
                        .filter(candidate -> candidate.isInLine()
                                && candidate.pod().status().ready()
                                && candidate.token() > leader.token())
                        .min(Comparator.comparingLong(LeaderCandidate::token))
                        .map(transferee -> new Step.MoveLead(
                                transferee.pod(), Optional.of(TrialEvent.ofHandover(leader.pod(), transferee.pod())))));
    }

    /**
     * Finds the next pod to drain or undrain. Drains end first and the leader's begins last, so that the lead goes
     * straight to a pod that should have it.
     */
    private Optional<Step> updateDrains(Optional<RevisionStatus> trial) {
        List<LeaderCandidate> established = revisions.established().toList();
        Optional<LeaderCandidate> tried = trial.flatMap(this::tried);
        return revisions
                .livePods()
                .filter(candidate -> candidate.pod().lead().drainedForTrial()
                        != ((isIn(candidate, FAILED, PREVIEW)
                                        && established.stream().anyMatch(other -> mayReplace(other, candidate)))
                                || tried.filter(other -> !other.equals(candidate)
                                                && mayReplace(other, candidate)
                                                && blocksTrial(candidate, other, trial.orElseThrow()))
                                        .isPresent()))
                .min(Comparator.comparing((LeaderCandidate candidate) ->
                                !candidate.pod().lead().drainedForTrial())
                        .thenComparing(LeaderCandidate::leads))
                .map(candidate -> new Step.Annotate(
                        candidate.pod(),
                        PodTrial.HOLD_ANNOTATION,
                        candidate.pod().lead().drainedForTrial() ? "" : "true"));
    }

    /** Whether a pod may be drained in favour of the successor. A drain stops a leader, so that needs one in line. */
    private static boolean mayReplace(LeaderCandidate successor, LeaderCandidate drained) {
        boolean stopsLeader = drained.leads() && !drained.pod().lead().drainedForTrial();
        return stopsLeader ? successor.isInLine() : successor.canLead();
    }

    /**
     * Whether this pod must be drained so that the pod on trial can get or keep the lead. A pod with a preStop hook
     * gets more time, because a drain would take its traffic while the hook still runs.
     */
    private boolean blocksTrial(LeaderCandidate candidate, LeaderCandidate tried, RevisionStatus trial) {
        PodInfo.LeadInfo lead = candidate.pod().lead();
        return trial.phase().equals(LEADING)
                ? preempts
                        && lead.priority() > tried.pod().lead().priority()
                        && revisions.hasLasted(trial, PREEMPTS_AFTER)
                : ((candidate.leads() && isSettled(trial)) || lead.drainedForTrial())
                        && revisions.hasLasted(trial, lead.hasHook() ? HOOK_TIMEOUT : YIELD_TIMEOUT);
    }
}
