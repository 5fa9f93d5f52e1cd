package io.groupmembership.operator.group;

import static io.groupmembership.crds.RevisionStatus.FAILED;
import static io.groupmembership.crds.RevisionStatus.LEADING;
import static io.groupmembership.crds.RevisionStatus.PASSED;
import static io.groupmembership.crds.RevisionStatus.PREVIEW;
import static io.groupmembership.crds.RevisionStatus.PROMOTED;
import static io.groupmembership.crds.RevisionStatus.UNTRIED;
import static io.groupmembership.crds.RevisionStatus.WAITING;

import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.crds.RevisionStatus.TrialPod;
import io.groupmembership.operator.injection.PodRevision;
import io.groupmembership.operator.injection.PodTrial;
import io.groupmembership.operator.injection.WaitingMessage;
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
 *   <li>A revision has passed once one of its pods is ready, which its sidecar allows after it has led and worked for a time.
 *   <li>One pod at a time is on trial: the leader if it is untried, or else the newest untried one.
 *   <li>A trial fails if the container ends, the pod gives up the lead, or its time is up. If that happens quickly, the
 *       revision has three attempts. An end that the program has not caused does not count.
 *   <li>A failed revision starts afresh if its pod is deleted, but not if it is evicted. It is also tried again, with
 *       twice the time, if the established pods don't serve either.
 *   <li>A preview gets no trial. It is promoted if it leads while the group has no established pod.
 * </ol>
 *
 * @param deleted the UIDs of pods that were deleted without an eviction; they may be gone already
 */
record Revisions(
        List<RevisionStatus> stored, List<Contender> pods, Set<String> deleted, LeaderHistory history, Instant now) {
    private static final int MAX_CRASHES = 3;
    private static final Duration QUICK = Duration.ofSeconds(20);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);

    /** The kubelet reports a crash a moment after the lead is lost. */
    static final Duration CAUSE_WITHIN = Duration.ofSeconds(3);

    private static final Duration RETURNS_WITHIN = Duration.ofSeconds(30);

    private static final String LOST_LEAD =
            "it has lost the lead too soon: its check failed, or somebody moved the lead";

    static boolean isOnTrial(RevisionStatus revision) {
        return revision.phase().equals(WAITING) || revision.phase().equals(LEADING);
    }

    /** Equal to the stored ones if nothing is due. */
    List<RevisionStatus> next() {
        Map<String, RevisionStatus> next = new LinkedHashMap<>();
        stored.stream()
                .filter(one ->
                        !isObsolete(one) || now.isBefore(history.podsChangedAt().plus(RETURNS_WITHIN)))
                .forEach(one -> next.put(one.id(), advance(one)));
        wanted().forEach(one -> one.trial()
                .filter(_ -> next.size() < RevisionStatus.MAX)
                .ifPresent(trial -> next.computeIfAbsent(trial.revision().id(), _ -> first(trial))));
        if (List.copyOf(next.values()).equals(stored)
                && stored.stream().noneMatch(Revisions::isOnTrial)
                && !leaderTerminates()) {
            begin().ifPresent(one -> next.put(one.id(), one));
        }
        return List.copyOf(next.values());
    }

    Stream<Contender> wanted() {
        return pods.stream().filter(one -> one.pod().isWanted());
    }

    Stream<Contender> established() {
        return wanted().filter(one -> one.isEstablished(stored));
    }

    /** A move would cut its grace period short. */
    boolean leaderTerminates() {
        return pods.stream().anyMatch(one -> one.leads() && one.pod().terminating());
    }

    boolean hasLasted(RevisionStatus revision, Duration time) {
        return !now.isBefore(revision.since().plus(time));
    }

    private Stream<Contender> podsOf(RevisionStatus revision) {
        return wanted().filter(one -> one.belongsTo(revision));
    }

    /** A verdict stays while its pods are being replaced, and while its workload is scaled to zero. */
    boolean isObsolete(RevisionStatus revision) {
        return pods.stream().noneMatch(one -> one.belongsTo(revision))
                && (stored.size() >= RevisionStatus.MAX
                        || stored.stream()
                                .anyMatch(other -> other.phase().equals(PASSED)
                                        && other.workload().equals(revision.workload())
                                        && other.since().isAfter(revision.since())));
    }

    /** Operators up to 0.3.0 kept failures in the pod's annotation too. */
    private RevisionStatus first(PodInfo.TrialInfo trial) {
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
        boolean isFirstInstall =
                trial.terms().isEmpty() && stored.isEmpty() && pods.stream().allMatch(one -> one.belongsTo(fresh));
        return hasPassed(fresh) || isFirstInstall
                ? enter(fresh, PASSED, null)
                : podsOf(fresh)
                        .filter(one -> one.trial().orElseThrow().state().startsWith("failed"))
                        .findFirst()
                        .map(one -> end(enter(fresh, LEADING, one), true, 0, "an earlier operator has recorded that"))
                        .orElse(fresh);
    }

    private boolean hasPassed(RevisionStatus revision) {
        return pods.stream()
                .filter(one -> one.belongsTo(revision))
                .map(one -> one.trial().orElseThrow())
                .anyMatch(trial -> trial.state().equals("passed")
                        || (trial.isReady() && trial.terms().isPresent()));
    }

    private RevisionStatus advance(RevisionStatus one) {
        if (!one.phase().equals(PASSED) && hasPassed(one)) {
            return enter(one, PASSED, null);
        }
        if (one.pod() != null && deleted.contains(one.pod().uid())) {
            // the attempt causes a pause, in which a rollback deletes the other pods too
            return new RevisionStatus(one.id(), one.workload(), one.name(), UNTRIED, now, 1, 0, 0, null, null, null);
        }
        Optional<Contender> named =
                podsOf(one).filter(pod -> pod.isNamedBy(one)).findFirst();
        return switch (one.phase()) {
            case WAITING, LEADING ->
                named.map(pod -> judge(one, pod)).orElseGet(() -> end(one, false, 0, "its pod is gone"));
            case FAILED ->
                named.map(pod -> withLateCause(one, pod))
                        .or(() -> podsOf(one).findFirst().map(pod -> amended(one, pod.snapshot(), one.message())))
                        .orElse(one);
            case PREVIEW, PROMOTED -> promote(one);
            default -> one;
        };
    }

    /** A busy kubelet may report a crash only after the lost lead has failed the trial. */
    private RevisionStatus withLateCause(RevisionStatus failed, Contender tried) {
        TrialPod before = Objects.requireNonNull(failed.pod());
        return tried.crashSince(before)
                .filter(_ ->
                        String.valueOf(failed.message()).startsWith(LOST_LEAD) && !hasLasted(failed, RETURNS_WITHIN))
                .map(crash -> amended(failed, before, crash + logs(tried, " --previous")))
                .orElse(failed);
    }

    private static RevisionStatus amended(RevisionStatus one, TrialPod pod, @Nullable String message) {
        return new RevisionStatus(
                one.id(),
                one.workload(),
                one.name(),
                one.phase(),
                one.since(),
                one.attempts(),
                one.crashes(),
                one.failures(),
                pod,
                message,
                null);
    }

    private RevisionStatus promote(RevisionStatus one) {
        boolean isAlone = established().allMatch(pod -> pod.belongsTo(one));
        if (one.phase().equals(PREVIEW)) {
            return isAlone && podsOf(one).anyMatch(Contender::leads) ? enter(one, PROMOTED, null) : one;
        }
        if (!isAlone) {
            return enter(one, PREVIEW, null);
        }
        return hasLasted(one, RETURNS_WITHIN) ? enter(one, PASSED, null) : one;
    }

    private Optional<RevisionStatus> begin() {
        return stored.stream()
                .flatMap(one -> podsOf(one)
                        .filter(pod -> pod.canLead() && isDue(one, pod))
                        .map(pod -> Map.entry(pod, one)))
                .max(Map.Entry.comparingByKey(Comparator.comparing(Contender::leads)
                        .thenComparing(one -> one.pod().createdAt())))
                .map(chosen -> enter(chosen.getValue(), WAITING, chosen.getKey()));
    }

    private boolean isDue(RevisionStatus one, Contender pod) {
        return switch (one.phase()) {
            case UNTRIED ->
                pod.leads()
                        || one.attempts() == 0
                        || hasLasted(one, LeaderHistory.doubled(FIRST_PAUSE, one.attempts() - 1));
            case FAILED ->
                !history.serves()
                        && established().findAny().isPresent()
                        && established()
                                .allMatch(old -> (pod.leads() && old.keepsCrashing() && !hasServedSince(one))
                                        || hasHadItsTime(old, one));
            default -> false;
        };
    }

    /**
     * If the old revision has not served since the failure, the new one may have made it unusable. It then gets only twice the
     * time of its own trial, because its limit may allow for long migrations. Otherwise a leader gets that limit, and
     * all of them together twice as much.
     */
    private boolean hasHadItsTime(Contender old, RevisionStatus failed) {
        boolean hasServed = hasServedSince(failed);
        Duration limit = old.pod().lead().startLimit();
        Duration time = stored.stream()
                .filter(one -> old.belongsTo(one) && !hasServed)
                .flatMap(one -> Stream.ofNullable(one.trialSeconds()))
                .map(seconds -> Duration.ofSeconds(2 * seconds).plus(FIRST_PAUSE))
                .filter(one -> one.compareTo(limit) < 0)
                .findFirst()
                .orElse(limit);
        Duration wait = LeaderHistory.doubled(time, failed.failures() - 1);
        return wait.isPositive()
                && (history.isUnservedFor(wait, hasServed ? history.leadsSince() : failed.since(), now)
                        || history.isUnservedFor(wait.multipliedBy(2), failed.since(), now));
    }

    private boolean hasServedSince(RevisionStatus failed) {
        return history.changedAt().isAfter(failed.since().plus(CAUSE_WITHIN));
    }

    private RevisionStatus judge(RevisionStatus one, Contender tried) {
        TrialPod before = Objects.requireNonNull(one.pod());
        Optional<String> crash = tried.crashSince(before);
        if (crash.isPresent()) {
            return blame(one, tried, crash.get() + logs(tried, " --previous"));
        }
        if (one.phase().equals(WAITING)) {
            if (tried.leads()) {
                return enter(one, LEADING, tried);
            }
            return !tried.canLead() && hasLasted(one, RETURNS_WITHIN) ? end(one, false, 0, "its pod can't lead") : one;
        }
        if (tried.leads() && tried.token() == before.token()) {
            Duration limit = LeaderHistory.doubled(tried.pod().lead().startLimit(), one.failures());
            return hasLasted(one, limit) && !tried.hasLostSidecarSince(before)
                    ? end(
                            one,
                            true,
                            0,
                            "it has not become and stayed ready within its " + PodTrial.LIMIT_ANNOTATION + " of "
                                    + Durations.text(limit.toMillis()) + logs(tried, ""))
                    : one;
        }
        if (now.isBefore(history.leadsSince().plus(CAUSE_WITHIN))) {
            return one;
        }
        boolean wasConnected = !history.knownSince().isAfter(one.since())
                && tried.answers()
                && tried.member()
                        .filter(member -> member.incarnation() <= before.token())
                        .isPresent();
        return wasConnected
                ? blame(one, tried, LOST_LEAD + logs(tried, ""))
                : end(one, false, 0, "its pod has lost the lead, perhaps by a fault of its sidecar or of the nodes");
    }

    private RevisionStatus blame(RevisionStatus one, Contender tried, String why) {
        if (tried.hasLostSidecarSince(Objects.requireNonNull(one.pod()))) {
            return end(one, false, 0, "its sidecar has restarted");
        }
        boolean isLate = one.phase().equals(LEADING) && hasLasted(one, QUICK);
        return end(one, isLate || one.failures() > 0 || one.crashes() + 1 >= MAX_CRASHES, 1, why);
    }

    private static String logs(Contender tried, String option) {
        PodInfo pod = tried.pod();
        return ". See kubectl logs -n " + pod.namespace() + " " + pod.name() + " -c "
                + pod.memberContainers().getFirst() + option + ", and -c " + WaitingMessage.SIDECAR + " for its probes";
    }

    private RevisionStatus end(RevisionStatus one, boolean fails, int crashes, String why) {

        return new RevisionStatus(
                one.id(),
                one.workload(),
                one.name(),
                fails || one.failures() > 0 ? FAILED : UNTRIED,
                now,
                one.attempts(),
                one.crashes() + crashes,
                one.failures() + (fails ? 1 : 0),
                one.pod(),
                why,
                null);
    }

    private RevisionStatus enter(RevisionStatus one, String phase, @Nullable Contender pod) {
        return new RevisionStatus(
                one.id(),
                one.workload(),
                one.name(),
                phase,
                now,
                one.attempts() + (phase.equals(WAITING) ? 1 : 0),
                one.crashes(),
                one.failures(),
                pod == null ? null : pod.snapshot(),
                null,
                one.phase().equals(LEADING)
                        ? Math.max(0, Duration.between(one.since(), now).toSeconds())
                        : null);
    }
}
