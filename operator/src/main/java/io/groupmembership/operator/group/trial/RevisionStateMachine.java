package io.groupmembership.operator.group.trial;

import static io.groupmembership.crds.RevisionStatus.FAILED;
import static io.groupmembership.crds.RevisionStatus.LEADING;
import static io.groupmembership.crds.RevisionStatus.PASSED;
import static io.groupmembership.crds.RevisionStatus.PREVIEW;
import static io.groupmembership.crds.RevisionStatus.PROMOTED;
import static io.groupmembership.crds.RevisionStatus.UNTRIED;
import static io.groupmembership.crds.RevisionStatus.WAITING;

import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.crds.RevisionStatus.TrialPod;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.injection.whileleader.PodRevision;
import io.groupmembership.operator.injection.whileleader.PodTrial;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of each revision in a group. The states are kept in the Group, so they outlive pods and operators.
 *
 * <ol>
 *   <li>A revision has passed once one of its pods is ready, which its sidecar allows after it has led and worked for a
 *       time. It has also passed if one of its pods leads without a trial, as a webhook of 0.6.0 allowed by default.
 *   <li>One pod at a time is on trial: the leader if it is untried, or else the newest untried one that is
 *       in line for the lead. So a standby may take any time to become fit.
 *   <li>A trial fails if the container ends, the pod gives up the lead, or its time is up. If that happens quickly, the
 *       revision has three attempts. An end that the program has not caused does not count.
 *   <li>A failed revision starts afresh if its pod is deleted, but not if it is evicted. It is also tried again, with
 *       twice the time, if the established pods don't serve either.
 *   <li>A preview gets no trial. It is promoted if it leads while the group has no established pod.
 * </ol>
 *
 * @param deleted the UIDs of pods that were deleted without an eviction; they may be gone already
 */
public record RevisionStateMachine(
        List<RevisionStatus> stored,
        List<LeaderCandidate> pods,
        Set<String> deleted,
        LeaderReadinessHistory history,
        Instant now) {
    private static final int MAX_CRASHES = 3;
    private static final Duration EARLY_CRASH_WINDOW = Duration.ofSeconds(20);
    private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(5);

    /** The kubelet reports a crash a moment after the lead is lost. */
    static final Duration CRASH_REPORT_DELAY = Duration.ofSeconds(3);

    private static final Duration SETTLE_TIME = Duration.ofSeconds(30);

    private static final String LOST_LEAD =
            "it has lost the lead too soon: its check failed, or somebody moved the lead";

    public static boolean isOnTrial(RevisionStatus revision) {
        return revision.phase().equals(WAITING) || revision.phase().equals(LEADING);
    }

    /** Returns the next states of all revisions, which equal the stored ones if nothing is due. */
    List<RevisionStatus> next() {
        Map<String, RevisionStatus> next = new LinkedHashMap<>();
        stored.stream()
                .filter(revision -> !isObsolete(revision)
                        || now.isBefore(history.podsChangedAt().plus(SETTLE_TIME)))
                .forEach(revision -> next.put(revision.id(), advance(revision)));
        livePods()
                .forEach(candidate -> candidate
                        .trial()
                        .filter(_ -> next.size() < RevisionStatus.MAX)
                        .ifPresent(
                                trial -> next.computeIfAbsent(trial.revision().id(), _ -> initialStatus(trial))));
        if (List.copyOf(next.values()).equals(stored)
                && stored.stream().noneMatch(RevisionStateMachine::isOnTrial)
                && !leaderTerminates()) {
            beginTrial().ifPresent(revision -> next.put(revision.id(), revision));
        }
        return List.copyOf(next.values());
    }

    Stream<LeaderCandidate> livePods() {
        return pods.stream().filter(candidate -> candidate.pod().shouldBeMember());
    }

    Stream<LeaderCandidate> established() {
        return livePods().filter(candidate -> candidate.isEstablished(stored));
    }

    /** Whether the leader's pod is being deleted. Moving the lead then would cut its grace period short. */
    boolean leaderTerminates() {
        return pods.stream()
                .anyMatch(candidate ->
                        candidate.leads() && candidate.pod().status().terminating());
    }

    boolean hasLasted(RevisionStatus revision, Duration time) {
        return !now.isBefore(revision.since().plus(time));
    }

    private Stream<LeaderCandidate> podsOf(RevisionStatus revision) {
        return livePods().filter(candidate -> candidate.belongsTo(revision));
    }

    /**
     * Whether a revision can be forgotten. The result of its trial is kept while its pods are being replaced, and while
     * its workload is scaled to zero.
     */
    boolean isObsolete(RevisionStatus revision) {
        return pods.stream().noneMatch(candidate -> candidate.belongsTo(revision))
                && (stored.size() >= RevisionStatus.MAX
                        || stored.stream()
                                .anyMatch(other -> other.phase().equals(PASSED)
                                        && other.workload().equals(revision.workload())
                                        && other.since().isAfter(revision.since())));
    }

    /**
     * Returns the state of a revision that is seen for the first time. Operators up to 0.3.0 kept failures in the pod's
     * annotation too.
     */
    private RevisionStatus initialStatus(PodInfo.TrialInfo trial) {
        PodRevision of = trial.revision();
        RevisionStatus fresh = new RevisionStatus(
                of.id(),
                of.workload(),
                of.name(),
                trial.terms().isPresent() ? UNTRIED : PREVIEW,
                now,
                0,
                0,
                0,
                null,
                null,
                null);
        boolean isFirstInstall = trial.terms().isEmpty()
                && stored.isEmpty()
                && pods.stream().allMatch(candidate -> candidate.belongsTo(fresh));
        return hasPassed(fresh) || isFirstInstall
                ? enterPhase(fresh, PASSED, null)
                : podsOf(fresh)
                        .filter(candidate ->
                                candidate.trial().orElseThrow().state().startsWith("failed"))
                        .findFirst()
                        .map(candidate -> endTrial(
                                enterPhase(fresh, LEADING, candidate),
                                true,
                                0,
                                "an earlier operator has recorded that"))
                        .orElse(fresh);
    }

    private boolean hasPassed(RevisionStatus revision) {
        return pods.stream().anyMatch(candidate -> candidate.leadsWithoutTrial(revision))
                || pods.stream()
                        .filter(candidate -> candidate.belongsTo(revision))
                        .map(candidate -> candidate.trial().orElseThrow())
                        .anyMatch(trial -> trial.state().equals("passed")
                                || (trial.isReady() && trial.terms().isPresent()));
    }

    private RevisionStatus advance(RevisionStatus revision) {
        if (!revision.phase().equals(PASSED) && hasPassed(revision)) {
            return enterPhase(revision, PASSED, null);
        }
        if (revision.pod() != null && deleted.contains(revision.pod().uid())) {
            // the attempt causes a pause, in which a rollback deletes the other pods too
            return new RevisionStatus(
                    revision.id(), revision.workload(), revision.name(), UNTRIED, now, 1, 0, 0, null, null, null);
        }
        Optional<LeaderCandidate> named =
                podsOf(revision).filter(pod -> pod.isNamedBy(revision)).findFirst();
        return switch (revision.phase()) {
            case WAITING, LEADING ->
                named.map(pod -> evaluateTrial(revision, pod))
                        .orElseGet(() -> endTrial(revision, false, 0, "its pod is gone"));
            case FAILED ->
                named.map(pod -> withLateCause(revision, pod))
                        .or(() -> podsOf(revision)
                                .findFirst()
                                .map(pod -> amended(revision, pod.snapshot(), revision.message())))
                        .orElse(revision);
            case PREVIEW, PROMOTED -> promote(revision);
            default -> revision;
        };
    }

    /**
     * Corrects the message of a failed trial. A busy kubelet may report a crash only after the lost lead has failed the
     * trial.
     */
    private RevisionStatus withLateCause(RevisionStatus failed, LeaderCandidate tried) {
        TrialPod before = Objects.requireNonNull(failed.pod());
        return tried.crashSince(before)
                .filter(_ -> String.valueOf(failed.message()).startsWith(LOST_LEAD) && !hasLasted(failed, SETTLE_TIME))
                .map(crash -> amended(failed, before, crash + logs(tried, " --previous")))
                .orElse(failed);
    }

    private static RevisionStatus amended(RevisionStatus revision, TrialPod pod, @Nullable String message) {
        return new RevisionStatus(
                revision.id(),
                revision.workload(),
                revision.name(),
                revision.phase(),
                revision.since(),
                revision.attempts(),
                revision.crashes(),
                revision.failures(),
                pod,
                message,
                null);
    }

    private RevisionStatus promote(RevisionStatus revision) {
        boolean isAlone = established().allMatch(pod -> pod.belongsTo(revision));
        if (revision.phase().equals(PREVIEW)) {
            return isAlone && podsOf(revision).anyMatch(LeaderCandidate::leads)
                    ? enterPhase(revision, PROMOTED, null)
                    : revision;
        }
        if (!isAlone) {
            return enterPhase(revision, PREVIEW, null);
        }
        return hasLasted(revision, SETTLE_TIME) ? enterPhase(revision, PASSED, null) : revision;
    }

    private Optional<RevisionStatus> beginTrial() {
        return stored.stream()
                .flatMap(revision -> podsOf(revision)
                        .filter(pod -> pod.pod().lead().drainedForTrial() ? pod.canLead() : pod.isInLine())
                        .filter(pod -> isDue(revision, pod))
                        .map(pod -> Map.entry(pod, revision)))
                .max(Map.Entry.comparingByKey(Comparator.comparing(LeaderCandidate::leads)
                        .thenComparing(candidate -> candidate.pod().status().createdAt())))
                .map(chosen -> enterPhase(chosen.getValue(), WAITING, chosen.getKey()));
    }

    private boolean isDue(RevisionStatus revision, LeaderCandidate pod) {
        return switch (revision.phase()) {
            case UNTRIED ->
                pod.leads()
                        || revision.attempts() == 0
                        || hasLasted(
                                revision, LeaderReadinessHistory.doubled(INITIAL_BACKOFF, revision.attempts() - 1));
            case FAILED ->
                !history.serves()
                        && established().findAny().isPresent()
                        && established()
                                .allMatch(old -> (pod.leads() && old.keepsCrashing() && !hasServedSince(revision))
                                        || hasFallbackTimedOut(old, revision));
            default -> false;
        };
    }

    /**
     * Whether the old revision has been unable to serve for so long that the failed one should be tried again. If it
     * has not served since the failure, the new one may have made it unusable. It then gets only twice the time of its
     * own trial, because its start timeout may allow for long migrations. Otherwise each leader gets that timeout, and
     * all of them together twice as much.
     */
    private boolean hasFallbackTimedOut(LeaderCandidate old, RevisionStatus failed) {
        boolean hasServed = hasServedSince(failed);
        Duration timeout = old.pod().lead().startTimeout();
        Duration time = stored.stream()
                .filter(revision -> old.belongsTo(revision) && !hasServed)
                .flatMap(revision -> Stream.ofNullable(revision.trialSeconds()))
                .map(seconds -> Duration.ofSeconds(2 * seconds).plus(INITIAL_BACKOFF))
                .filter(one -> one.compareTo(timeout) < 0)
                .findFirst()
                .orElse(timeout);
        Duration wait = LeaderReadinessHistory.doubled(time, failed.failures() - 1);
        return wait.isPositive()
                && (history.isUnservedFor(wait, hasServed ? history.leadsSince() : failed.since(), now)
                        || history.isUnservedFor(wait.multipliedBy(2), failed.since(), now));
    }

    private boolean hasServedSince(RevisionStatus failed) {
        return history.changedAt().isAfter(failed.since().plus(CRASH_REPORT_DELAY));
    }

    /** Returns the next state of a revision that is on trial, from the state of the pod that is being tried. */
    private RevisionStatus evaluateTrial(RevisionStatus revision, LeaderCandidate tried) {
        TrialPod before = Objects.requireNonNull(revision.pod());
        Optional<String> crash = tried.crashSince(before);
        if (crash.isPresent()) {
            return recordCrash(revision, tried, crash.get() + logs(tried, " --previous"));
        }
        if (revision.phase().equals(WAITING)) {
            if (tried.leads()) {
                return enterPhase(revision, LEADING, tried);
            }
            return !tried.isInLine() && hasLasted(revision, SETTLE_TIME)
                    ? endTrial(revision, false, 0, "its pod can't lead")
                    : revision;
        }
        if (tried.leads() && tried.token() == before.token()) {
            Duration timeout = LeaderReadinessHistory.doubled(tried.pod().lead().startTimeout(), revision.failures());
            return hasLasted(revision, timeout) && !tried.hasLostSidecarSince(before)
                    ? endTrial(
                            revision,
                            true,
                            0,
                            "it has not become and stayed ready within its " + PodTrial.LIMIT_ANNOTATION + " of "
                                    + Durations.text(timeout.toMillis()) + logs(tried, ""))
                    : revision;
        }
        if (now.isBefore(history.leadsSince().plus(CRASH_REPORT_DELAY))) {
            return revision;
        }
        boolean wasConnected = !history.knownSince().isAfter(revision.since())
                && tried.answers()
                && tried.member()
                        .filter(member -> member.incarnation() <= before.token())
                        .isPresent();
        return wasConnected
                ? recordCrash(revision, tried, LOST_LEAD + logs(tried, ""))
                : endTrial(
                        revision,
                        false,
                        0,
                        "its pod has lost the lead, perhaps by a fault of its sidecar or of the nodes");
    }

    /** Ends a trial, and counts that against the revision unless the sidecar has restarted. */
    private RevisionStatus recordCrash(RevisionStatus revision, LeaderCandidate tried, String reason) {
        if (tried.hasLostSidecarSince(Objects.requireNonNull(revision.pod()))) {
            return endTrial(revision, false, 0, "its sidecar has restarted");
        }
        boolean isLate = revision.phase().equals(LEADING) && hasLasted(revision, EARLY_CRASH_WINDOW);
        return endTrial(
                revision, isLate || revision.failures() > 0 || revision.crashes() + 1 >= MAX_CRASHES, 1, reason);
    }

    private static String logs(LeaderCandidate tried, String option) {
        PodInfo pod = tried.pod();
        return ". See kubectl logs -n " + pod.namespace() + " " + pod.name() + " -c "
                + pod.containers().memberNames().getFirst() + option + ", and -c " + MemberPod.SIDECAR_NAME
                + " for its probes";
    }

    private RevisionStatus endTrial(RevisionStatus revision, boolean fails, int crashes, String reason) {

        return new RevisionStatus(
                revision.id(),
                revision.workload(),
                revision.name(),
                fails || revision.failures() > 0 ? FAILED : UNTRIED,
                now,
                revision.attempts(),
                revision.crashes() + crashes,
                revision.failures() + (fails ? 1 : 0),
                revision.pod(),
                reason,
                null);
    }

    private RevisionStatus enterPhase(RevisionStatus revision, String phase, @Nullable LeaderCandidate pod) {
        return new RevisionStatus(
                revision.id(),
                revision.workload(),
                revision.name(),
                phase,
                now,
                revision.attempts() + (phase.equals(WAITING) ? 1 : 0),
                revision.crashes(),
                revision.failures(),
                pod == null ? null : pod.snapshot(),
                null,
                revision.phase().equals(LEADING)
                        ? Math.max(0, Duration.between(revision.since(), now).toSeconds())
                        : null);
    }
}
