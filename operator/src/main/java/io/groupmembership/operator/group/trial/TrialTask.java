package io.groupmembership.operator.group.trial;

import io.groupmembership.crds.Group;
import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.InverseIndex;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupApiClient;
import io.groupmembership.operator.group.client.GroupWriter;
import io.groupmembership.operator.group.client.PodPatcher;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import io.groupmembership.operator.group.sync.MemberHealthPoller;
import io.groupmembership.operator.group.sync.PolicyState;
import io.groupmembership.operator.group.sync.PolicySyncTask;
import io.groupmembership.operator.group.trial.TrialDecision.Step;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.DrainOwner;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.Policy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** Carries out the {@link TrialDecision} of each group. */
public record TrialTask(
        ClusterKey cluster,
        ObjectCache cache,
        ClusterFollower follower,
        MemberHealthPoller memberHealth,
        PolicySyncTask policies,
        GroupApiClient nodes,
        PodPatcher patcher,
        GroupWriter writer,
        EventWriter events,
        InstantSource clock,
        Memory memory)
        implements WriteScheduler.Task<GroupKey> {
    private static final Logger LOG = Logger.getLogger(TrialTask.class);
    private static final Duration STORE_RETRY_DELAY = Duration.ofSeconds(30);
    private static final Decision RECHECK_SOON = new Decision.Nothing(Optional.of(Duration.ofSeconds(1)));

    /**
     * The state that is kept only in memory, and is lost when the operator restarts. A deletion that the operator has
     * not seen counts as an eviction.
     */
    public static final class Memory {
        private final Map<GroupKey, LeaderReadinessHistory> histories = new ConcurrentHashMap<>();
        private final InverseIndex<GroupKey, String> deleted = new InverseIndex<>();

        /** When the API server last dropped the revisions, because its CRD is of an earlier release. */
        private volatile Instant droppedAt = Instant.EPOCH;
    }

    /** Returns the groups that need a turn. A deleted pod may be gone by then. */
    public Stream<GroupKey> onPodChanged(Optional<PodInfo> before, Optional<PodInfo> after) {
        after.filter(TrialTask::isDeleted)
                .ifPresent(pod ->
                        memory.deleted.set(ObjectCache.groupOf(pod), pod.uid().toString(), true));
        return Stream.concat(before.stream(), after.stream())
                .map(ObjectCache::groupOf)
                .filter(group -> cache.hasTrials(group) || memory.histories.containsKey(group));
    }

    private static boolean isDeleted(PodInfo pod) {
        return pod.status().terminating()
                && pod.lead().trial().filter(trial -> !trial.isEvicted()).isPresent();
    }

    @Override
    public Decision decide(GroupKey group) {
        Optional<GroupObject> object =
                cache.group(group).filter(one -> one.cluster().equals(Optional.of(cluster)));
        List<RevisionStatus> stored =
                object.map(one -> one.status().revisions()).orElse(List.of());
        Set<String> deleted = Set.copyOf(memory.deleted.of(group));
        deleted.stream()
                .filter(uid -> stored.stream()
                        .noneMatch(one -> one.pod() != null && one.pod().uid().equals(uid)))
                .forEach(uid -> memory.deleted.set(group, uid, false));
        if (!cache.hasTrials(group)) {
            memory.histories.remove(group);
            return Decision.Nothing.NO_RECHECK;
        }
        // an old view would make a trial fail that is going well
        if (!follower.isConnected() || !follower.read(MirroredGroups::isComplete)) {
            memory.histories.remove(group);
            return RECHECK_SOON;
        }
        List<LeaderCandidate> pods = follower.read(groups -> candidates(group, groups));
        boolean preempts = cache.group(group)
                .map(policies::state)
                .filter(state ->
                        state instanceof PolicyState.InForce(Policy policy) && Boolean.TRUE.equals(policy.preempt()))
                .isPresent();
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        LeaderReadinessHistory history = memory.histories
                .getOrDefault(group, LeaderReadinessHistory.from(now))
                .next(pods, now);
        memory.histories.put(group, history);
        RevisionStateMachine revisions = new RevisionStateMachine(stored, pods, deleted, history, now);
        // while nothing can be stored, no trial can begin, but what the pods show still counts
        Step next = object.isPresent() && now.isAfter(memory.droppedAt.plus(STORE_RETRY_DELAY))
                ? new TrialDecision(revisions, preempts).next()
                : new TrialDecision(new RevisionStateMachine(revisions.next(), pods, deleted, history, now), preempts)
                        .stepForStoredState();
        return switch (next) {
            case Step.Store step ->
                new Decision.Write(() -> {
                    writer.storeRevisions(object.orElseThrow(), step.revisions())
                            .ifPresent(written -> onStored(group, step, written));
                    return Outcome.REQUEUE;
                });
            case Step.Annotate step ->
                new Decision.Write(() -> {
                    patcher.patchIfUnchanged(
                            step.pod(), missingDrainOwner(step.pod()), Map.of(step.key(), step.value()));
                    return Outcome.REQUEUE;
                });
            case Step.MoveLead(PodInfo pod, Optional<TrialEvent> report) ->
                new Decision.Write(() -> {
                    nodes.moveLead(group, pod.name())
                            .ifPresentOrElse(
                                    reason -> LOG.debugf(
                                            "%s: the lead does not move to %s: %s", group, pod.name(), reason),
                                    () -> report.ifPresent(one -> report(group, one)));
                    return Outcome.REQUEUE;
                });
            case Step.Nothing(boolean needsRecheck) ->
                needsRecheck && !pods.isEmpty() ? RECHECK_SOON : Decision.Nothing.NO_RECHECK;
        };
    }

    /** An earlier release's drain needs its owner before the annotation goes, which is the only sign of it. */
    private static Map<String, String> missingDrainOwner(PodInfo pod) {
        return pod.lead().drainedForTrial() && DrainOwner.of(pod) == DrainOwner.NONE
                ? DrainOwner.OPERATOR.asLabel()
                : Map.of();
    }

    private List<LeaderCandidate> candidates(GroupKey group, MirroredGroups groups) {
        Map<UUID, MirroredMember> members = new HashMap<>();
        groups.forEachMember(group, member -> member.podUid().ifPresent(uid -> members.put(uid, member)));
        Optional<UUID> leader = groups.leader(group).flatMap(MirroredMember::podUid);
        return cache.podsOf(group).stream()
                .filter(pod -> pod.injected() && pod.cluster().equals(Optional.of(cluster)))
                .sorted(Comparator.comparing(PodInfo::name))
                .map(pod -> {
                    Optional<MirroredMember> member = Optional.ofNullable(members.get(pod.uid()));
                    return new LeaderCandidate(
                            pod,
                            member,
                            leader.equals(Optional.of(pod.uid())),
                            member.filter(one -> memberHealth
                                            .silentIncarnations(group)
                                            .contains(one.incarnation()))
                                    .isEmpty());
                })
                .toList();
    }

    private void onStored(GroupKey group, Step.Store step, Group written) {
        cache.groups().recordWrite(written);
        if (written.getStatus().revisions().size() == step.revisions().size()) {
            step.reports().forEach(report -> report(group, report));
        } else {
            memory.droppedAt = clock.instant();
            report(
                    group,
                    new TrialEvent(
                            EventWriter.Type.WARNING, "OldCrds", "no trial can begin until the CRDs are upgraded"));
        }
    }

    private void report(GroupKey group, TrialEvent report) {
        cache.group(group)
                .ifPresent(object ->
                        events.write(object.reference(), report.type(), "Trial", report.reason(), report.message()));
    }
}
