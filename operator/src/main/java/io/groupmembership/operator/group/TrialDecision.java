package io.groupmembership.operator.group;

import static io.groupmembership.crds.RevisionStatus.FAILED;
import static io.groupmembership.crds.RevisionStatus.LEADING;
import static io.groupmembership.crds.RevisionStatus.PASSED;
import static io.groupmembership.crds.RevisionStatus.PREVIEW;
import static io.groupmembership.crds.RevisionStatus.PROMOTED;
import static io.groupmembership.crds.RevisionStatus.UNTRIED;
import static io.groupmembership.crds.RevisionStatus.WAITING;

import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.injection.PodTrial;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The next step that follows from a group's {@link Revisions}. It uses only moves of the lead and drains, so it can't cause two leaders.
 *
 * <ol>
 *   <li>A change of state is stored before anything is done about it.
 *   <li>The pods of a revision that has passed are told so.
 *   <li>The pod on trial gets the lead. A leader that does not yield, as with an older agent, is drained meanwhile.
 *   <li>Failed revisions and previews are drained while an established pod can lead: one that has passed, or has no trial.
 *   <li>If the group preempts, pods with a higher priority are drained before they would interrupt a trial.
 *   <li>Between trials, a leader that stays unready hands over to an established pod, if it has asked for that.
 * </ol>
 *
 * @param preempts whether a member with a higher priority takes the lead back
 */
record TrialDecision(Revisions revisions, boolean preempts) {
    private static final Duration YIELDS_WITHIN = Duration.ofSeconds(3);
    private static final Duration HOOK_ENDS_WITHIN = Duration.ofMinutes(2);

    /** The nodes preempt after 30 s at the earliest. */
    private static final Duration PREEMPTS_AFTER = Duration.ofSeconds(20);

    sealed interface Step {
        record Store(List<RevisionStatus> revisions, List<TrialReport> reports) implements Step {}

        /** @param value empty to remove the annotation */
        record Annotate(PodInfo pod, String key, String value) implements Step {}

        record MoveLead(PodInfo pod, Optional<TrialReport> report) implements Step {}

        /** @param isUnderWay whether time alone may call for another step */
        record Nothing(boolean isUnderWay) implements Step {}
    }

    Step next() {
        List<RevisionStatus> next = revisions.next();
        return next.equals(revisions.stored())
                ? act()
                : new Step.Store(next, TrialReport.of(revisions.stored(), next, hasEstablished()));
    }

    /** The step that the stored states call for. */
    Step act() {
        Optional<RevisionStatus> trial =
                revisions.stored().stream().filter(Revisions::isOnTrial).findFirst();
        return tellOfPass()
                .or(() -> hold(trial))
                .or(() -> revisions.leaderTerminates()
                        ? Optional.empty()
                        : trial.map(this::moveTo).orElseGet(this::replaceUnreadyLeader))
                .orElseGet(() -> new Step.Nothing(trial.isPresent()
                        || !revisions.history().serves()
                        || revisions.stored().stream().anyMatch(revisions::isObsolete)
                        || revisions.wanted().anyMatch(one -> !one.answers() || isIn(one, UNTRIED, PROMOTED))));
    }

    private boolean isIn(Contender one, String... phases) {
        return List.of(phases).contains(one.phaseIn(revisions.stored()));
    }

    private boolean hasEstablished() {
        return revisions.established().anyMatch(Contender::canLead);
    }

    private Optional<Contender> tried(RevisionStatus trial) {
        return revisions
                .wanted()
                .filter(one -> one.isNamedBy(trial) && one.canLead())
                .findFirst();
    }

    private Optional<Step> tellOfPass() {
        return revisions
                .wanted()
                .filter(one -> one.trial()
                                .filter(trial -> !trial.state().equals("passed"))
                                .isPresent()
                        && isIn(one, PASSED))
                .findFirst()
                .map(one -> new Step.Annotate(one.pod(), PodTrial.STATE_ANNOTATION, "passed"));
    }

    /** If the lead has just changed, the pod may have led and crashed already. */
    private boolean isSettled(RevisionStatus trial) {
        Instant changed = revisions.history().leadsSince();
        return !changed.isAfter(trial.since()) || !revisions.now().isBefore(changed.plus(Revisions.CAUSE_WITHIN));
    }

    private Optional<Step> moveTo(RevisionStatus trial) {
        return tried(trial)
                .filter(_ -> trial.phase().equals(WAITING) && isSettled(trial))
                .map(one -> new Step.MoveLead(one.pod(), Optional.empty()));
    }

    private Optional<Step> replaceUnreadyLeader() {
        return revisions
                .established()
                .filter(one -> one.leads()
                        && one.pod().lead().handsOver()
                        && revisions.history().staysUnready(one.pod().lead().startLimit(), revisions.now()))
                .findFirst()
                .flatMap(leader -> revisions
                        .established()
                        .filter(one -> one.canLead() && one.pod().ready() && one.token() > leader.token())
                        .min(Comparator.comparingLong(Contender::token))
                        .map(heir -> new Step.MoveLead(
                                heir.pod(), Optional.of(TrialReport.ofHandover(leader.pod(), heir.pod())))));
    }

    /** Drains end first and the leader's begins last, so that the lead goes straight to a pod that should have it. */
    private Optional<Step> hold(Optional<RevisionStatus> trial) {
        boolean hasEstablished = hasEstablished();
        Optional<Contender> tried = trial.flatMap(this::tried);
        return revisions
                .wanted()
                .filter(one -> one.pod().lead().held()
                        != ((hasEstablished && isIn(one, FAILED, PREVIEW))
                                || tried.filter(other ->
                                                !other.equals(one) && isInTheWay(one, other, trial.orElseThrow()))
                                        .isPresent()))
                .min(Comparator.comparing((Contender one) -> !one.pod().lead().held())
                        .thenComparing(Contender::leads))
                .map(one -> new Step.Annotate(
                        one.pod(), PodTrial.HOLD_ANNOTATION, one.pod().lead().held() ? "" : "true"));
    }

    /** A drain would take the traffic from a pod that still runs its hook. */
    private boolean isInTheWay(Contender one, Contender tried, RevisionStatus trial) {
        PodInfo.LeadInfo lead = one.pod().lead();
        return trial.phase().equals(LEADING)
                ? preempts
                        && lead.priority() > tried.pod().lead().priority()
                        && revisions.hasLasted(trial, PREEMPTS_AFTER)
                : ((one.leads() && isSettled(trial)) || lead.held())
                        && revisions.hasLasted(trial, lead.hasHook() ? HOOK_ENDS_WITHIN : YIELDS_WITHIN);
    }
}
