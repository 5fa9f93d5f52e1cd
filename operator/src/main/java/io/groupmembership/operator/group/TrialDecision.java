package io.groupmembership.operator.group;

import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.TrialState.Phase;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.injection.PodTrial;
import io.groupmembership.operator.pod.ContainerInfo;
import io.groupmembership.operator.pod.ContainerInfo.ContainerState;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The next step in the trials of one group. It uses only moves of the lead and drains, so it can't cause two leaders.
 *
 * <ol>
 *   <li>A revision has passed once one of its pods is ready, which its sidecar allows after it has led and worked for a
 *       time. Its other pods are then told so.
 *   <li>One pod at a time is on trial: the leader if it is untried, or else the newest untried one. It gets the lead. A
 *       leader that does not yield, as with an older agent, is drained meanwhile.
 *   <li>It fails if its container ends, if it loses the lead, or if its time is up. Its revision gets no other trial while
 *       the pod exists, because each trial of a broken release is an outage.
 *   <li>The pods of a failed revision are drained while an established pod can lead: one that has passed, or has no trial.
 *   <li>If the group preempts, pods with a higher priority are drained before they would interrupt a trial.
 * </ol>
 *
 * @param preempts whether a member with a higher priority takes the lead back
 */
record TrialDecision(List<Contender> pods, boolean preempts, Instant now) {
    private static final Duration YIELDS_WITHIN = Duration.ofSeconds(3);
    private static final Duration CAUSE_WITHIN = Duration.ofSeconds(3);
    private static final Duration RETURNS_WITHIN = Duration.ofSeconds(30);

    /** The nodes preempt after 30 s at the earliest. */
    private static final Duration PREEMPTS_AFTER = Duration.ofSeconds(20);

    /** @param answers false if its pod misses heartbeats */
    record Contender(PodInfo pod, Optional<MirroredMember> member, boolean leads, boolean answers) {
        TrialState state() {
            return pod.lead()
                    .trial()
                    .map(trial -> TrialState.parse(trial.state()))
                    .orElse(TrialState.of(Phase.PASSED));
        }

        boolean is(Phase phase) {
            return state().phase() == phase;
        }

        String revision() {
            return pod.lead().trial().map(PodInfo.TrialInfo::revision).orElse("");
        }

        /** Our own drain does not count, because it ends as soon as the pod is needed. */
        boolean canLead() {
            return pod.isWanted()
                    && answers
                    && member.filter(one -> pod.lead().held() || !(one.isDrained() || pod.drained()))
                            .isPresent();
        }

        Stream<ContainerInfo> containers() {
            return pod.containers().stream()
                    .filter(one -> !one.sidecar() && pod.memberContainers().contains(one.name()));
        }

        int restarts() {
            return containers().mapToInt(ContainerInfo::restarts).sum();
        }
    }

    record Report(EventWriter.Type type, String reason, String message) {}

    sealed interface Step {
        /** @param value empty to remove the annotation */
        record Annotate(PodInfo pod, String key, String value, Optional<Report> report) implements Step {}

        record MoveLead(PodInfo pod) implements Step {}

        /** @param isUnderWay whether time alone may call for another step */
        record Nothing(boolean isUnderWay) implements Step {}
    }

    Step next() {
        Optional<Contender> tried =
                wanted().filter(one -> one.state().phase().isUnderWay()).findFirst();
        // a move would cut its hook and its grace period short
        boolean leaderTerminates = pods.stream().anyMatch(one -> one.leads && one.pod.terminating());
        return pass().or(() -> tried.flatMap(this::advance))
                .or(() -> hold(tried))
                .or(() -> tried.isEmpty() && !leaderTerminates ? begin() : Optional.empty())
                .or(() -> tried.filter(one -> one.is(Phase.WAITING) && one.canLead() && !leaderTerminates)
                        .map(one -> new Step.MoveLead(one.pod)))
                .orElse(new Step.Nothing(tried.isPresent()));
    }

    private Stream<Contender> wanted() {
        return pods.stream().filter(one -> one.pod.isWanted());
    }

    private Set<String> revisions(Stream<Contender> among, Phase phase) {
        return among.filter(one -> one.is(phase)).map(Contender::revision).collect(Collectors.toSet());
    }

    private Optional<Step> pass() {
        Set<String> passed = revisions(pods.stream(), Phase.PASSED);
        return wanted().filter(one -> !one.is(Phase.PASSED))
                .filter(one -> passed.contains(one.revision())
                        || one.pod.lead().trial().orElseThrow().isReady())
                .findFirst()
                .map(one -> enter(
                        one,
                        TrialState.of(Phase.PASSED),
                        Optional.of(new Report(
                                        EventWriter.Type.NORMAL,
                                        "TrialPassed",
                                        one.pod.name()
                                                + " has led and worked, so all pods of its revision become ready"))
                                .filter(_ -> !passed.contains(one.revision()))));
    }

    private Optional<Step> begin() {
        Set<String> failed = revisions(wanted(), Phase.FAILED);
        return wanted().filter(one -> one.is(Phase.UNTRIED)
                        && one.canLead()
                        && one.pod.run().isPresent()
                        && !failed.contains(one.revision()))
                .max(Comparator.comparing(Contender::leads).thenComparing(one -> one.pod.createdAt()))
                .map(one -> enter(
                        one,
                        new TrialState(Phase.WAITING, now, one.restarts()),
                        Optional.of(new Report(
                                EventWriter.Type.NORMAL,
                                "TrialStarted",
                                one.pod.name() + " is the first of its revision to lead, and must work for "
                                        + text(terms(one).time())))));
    }

    private Optional<Step> advance(Contender tried) {
        TrialState state = tried.state();
        Optional<String> crash = crash(tried);
        if (crash.isPresent()) {
            return fail(tried, crash.get());
        }
        if (state.phase() == Phase.WAITING && (tried.leads || (!tried.canLead() && hasLasted(state, RETURNS_WITHIN)))) {
            return Optional.of(
                    enter(tried, state.next(tried.leads ? Phase.LEADING : Phase.UNTRIED, now), Optional.empty()));
        }
        if (state.phase() == Phase.LEADING && !tried.leads) {
            return Optional.of(enter(tried, state.next(Phase.LOST, now), Optional.empty()));
        }
        if (state.phase() == Phase.LEADING && hasLasted(state, terms(tried).limit())) {
            return fail(
                    tried,
                    "it has not been ready for " + text(terms(tried).time()) + " within its "
                            + PodTrial.LIMIT_ANNOTATION + " of "
                            + text(terms(tried).limit()));
        }
        return state.phase() == Phase.LOST && hasLasted(state, CAUSE_WITHIN)
                ? fail(
                        tried,
                        "it has lost the lead too soon: its check failed, it missed heartbeats, or somebody moved the lead")
                : Optional.empty();
    }

    private static Optional<String> crash(Contender tried) {
        boolean restarted = tried.restarts() > tried.state().restarts();
        return tried.containers()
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

    private Optional<Step> fail(Contender tried, String why) {
        PodInfo pod = tried.pod;
        return Optional.of(new Step.Annotate(
                pod,
                PodTrial.STATE_ANNOTATION,
                TrialState.of(Phase.FAILED).text() + " because " + why,
                Optional.of(new Report(
                        EventWriter.Type.WARNING,
                        "TrialFailed",
                        pod.name() + " has failed its trial: " + why + ". The roll-out stops"
                                + (hasEstablished() ? ", and the previous revision leads again" : "")
                                + ". See kubectl logs -n " + pod.namespace() + " " + pod.name() + " -c "
                                + pod.memberContainers().getFirst()
                                + (tried.restarts() > 0 || crash(tried).isPresent() ? " --previous" : "")
                                + ". Delete the pod to try again, or to let a StatefulSet go on"))));
    }

    private boolean hasEstablished() {
        return pods.stream().anyMatch(one -> one.is(Phase.PASSED) && one.canLead());
    }

    /** Drains end first and the leader's begins last, so that the lead goes straight to a pod that should have it. */
    private Optional<Step> hold(Optional<Contender> tried) {
        Set<String> failed = hasEstablished() ? revisions(wanted(), Phase.FAILED) : Set.of();
        return wanted().filter(one -> one.pod.lead().held()
                        != ((failed.contains(one.revision()) && !one.is(Phase.PASSED))
                                || tried.filter(other -> isInTheWay(one, other)).isPresent()))
                .min(Comparator.comparing((Contender one) -> !one.pod.lead().held())
                        .thenComparing(Contender::leads))
                .map(one -> new Step.Annotate(
                        one.pod, PodTrial.HOLD_ANNOTATION, one.pod.lead().held() ? "" : "true", Optional.empty()));
    }

    private boolean isInTheWay(Contender one, Contender tried) {
        if (one.equals(tried) || !tried.canLead()) {
            return false;
        }
        return tried.is(Phase.WAITING)
                ? (one.leads || one.pod.lead().held()) && hasLasted(tried.state(), YIELDS_WITHIN)
                : tried.is(Phase.LEADING)
                        && preempts
                        && one.pod.lead().priority() > tried.pod.lead().priority()
                        && hasLasted(tried.state(), PREEMPTS_AFTER);
    }

    private boolean hasLasted(TrialState state, Duration time) {
        return !now.isBefore(state.since().plus(time));
    }

    private static Step enter(Contender one, TrialState state, Optional<Report> report) {
        return new Step.Annotate(one.pod, PodTrial.STATE_ANNOTATION, state.text(), report);
    }

    private static PodTrial terms(Contender one) {
        return one.pod.lead().trial().orElseThrow().terms();
    }

    private static String text(Duration time) {
        return Durations.text(time.toMillis());
    }
}
