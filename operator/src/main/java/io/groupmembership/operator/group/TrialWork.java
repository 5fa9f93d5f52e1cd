package io.groupmembership.operator.group;

import io.groupmembership.crds.Group;
import io.groupmembership.crds.RevisionStatus;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.TrialDecision.Step;
import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.kubernetes.ClusterKey;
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
record TrialWork(
        ClusterKey cluster,
        GroupObjects objects,
        ClusterFollower follower,
        Silences silences,
        PolicyWork policies,
        NodeApi nodes,
        PodPatches patches,
        GroupWriter writer,
        EventWriter events,
        InstantSource clock,
        Memory memory)
        implements WriteScheduler.Work<GroupKey> {
    private static final Logger LOG = Logger.getLogger(TrialWork.class);
    private static final Duration STORE_AGAIN_AFTER = Duration.ofSeconds(30);
    private static final Turn SOON = new Turn.Nothing(Optional.of(Duration.ofSeconds(1)));

    /** What is lost with the operator. A deletion that it has not seen counts as an eviction. */
    static final class Memory {
        private final Map<GroupKey, LeaderHistory> histories = new ConcurrentHashMap<>();
        private final InverseIndex<GroupKey, String> deleted = new InverseIndex<>();

        /** When the API server last dropped the revisions, because its CRD is of an earlier release. */
        private volatile Instant droppedAt = Instant.EPOCH;
    }

    /** Returns the groups that need a turn. A deleted pod may be gone by then. */
    Stream<GroupKey> podChanged(Optional<PodInfo> before, Optional<PodInfo> after) {
        after.filter(TrialWork::isDeleted)
                .ifPresent(pod ->
                        memory.deleted.set(GroupObjects.groupOf(pod), pod.uid().toString(), true));
        return Stream.concat(before.stream(), after.stream())
                .map(GroupObjects::groupOf)
                .filter(group -> objects.hasTrials(group) || memory.histories.containsKey(group));
    }

    private static boolean isDeleted(PodInfo pod) {
        return pod.terminating()
                && pod.lead().trial().filter(trial -> !trial.isEvicted()).isPresent();
    }

    @Override
    public Turn decide(GroupKey group) {
        Optional<GroupObject> object =
                objects.group(group).filter(one -> one.cluster().equals(Optional.of(cluster)));
        List<RevisionStatus> stored =
                object.map(one -> one.status().revisions()).orElse(List.of());
        Set<String> deleted = Set.copyOf(memory.deleted.of(group));
        deleted.stream()
                .filter(uid -> stored.stream()
                        .noneMatch(one -> one.pod() != null && one.pod().uid().equals(uid)))
                .forEach(uid -> memory.deleted.set(group, uid, false));
        if (!objects.hasTrials(group)) {
            memory.histories.remove(group);
            return Turn.Nothing.AT_ALL;
        }
        // an old view would make a trial fail that is going well
        if (!follower.isConnected() || !follower.read(MirroredGroups::isComplete)) {
            memory.histories.remove(group);
            return SOON;
        }
        List<Contender> pods = follower.read(groups -> contenders(group, groups));
        boolean preempts = objects.group(group)
                .map(policies::state)
                .filter(state ->
                        state instanceof PolicyState.InForce(Policy policy) && Boolean.TRUE.equals(policy.preempt()))
                .isPresent();
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        LeaderHistory history =
                memory.histories.getOrDefault(group, LeaderHistory.from(now)).next(pods, now);
        memory.histories.put(group, history);
        Revisions revisions = new Revisions(stored, pods, deleted, history, now);
        // while nothing can be stored, no trial can begin, but what the pods show still counts
        Step next = object.isPresent() && now.isAfter(memory.droppedAt.plus(STORE_AGAIN_AFTER))
                ? new TrialDecision(revisions, preempts).next()
                : new TrialDecision(new Revisions(revisions.next(), pods, deleted, history, now), preempts).act();
        return switch (next) {
            case Step.Store step ->
                new Turn.Write(() -> {
                    writer.storeRevisions(object.orElseThrow(), step.revisions())
                            .ifPresent(written -> stored(group, step, written));
                    return Outcome.AGAIN;
                });
            case Step.Annotate step ->
                new Turn.Write(() -> {
                    patches.annotate(step.pod(), Map.of(step.key(), step.value()));
                    return Outcome.AGAIN;
                });
            case Step.MoveLead(PodInfo pod, Optional<TrialReport> report) ->
                new Turn.Write(() -> {
                    nodes.moveLead(group, pod.name())
                            .ifPresentOrElse(
                                    why -> LOG.debugf("%s: the lead does not move to %s: %s", group, pod.name(), why),
                                    () -> report.ifPresent(one -> report(group, one)));
                    return Outcome.AGAIN;
                });
            case Step.Nothing(boolean isUnderWay) -> isUnderWay && !pods.isEmpty() ? SOON : Turn.Nothing.AT_ALL;
        };
    }

    private List<Contender> contenders(GroupKey group, MirroredGroups groups) {
        Map<UUID, MirroredMember> members = new HashMap<>();
        groups.forEachMember(group, member -> member.podUid().ifPresent(uid -> members.put(uid, member)));
        Optional<UUID> leader = groups.leader(group).flatMap(MirroredMember::podUid);
        return objects.podsOf(group).stream()
                .filter(pod -> pod.injected() && pod.cluster().equals(Optional.of(cluster)))
                .sorted(Comparator.comparing(PodInfo::name))
                .map(pod -> {
                    Optional<MirroredMember> member = Optional.ofNullable(members.get(pod.uid()));
                    return new Contender(
                            pod,
                            member,
                            leader.equals(Optional.of(pod.uid())),
                            member.filter(one -> silences.of(group).contains(one.incarnation()))
                                    .isEmpty());
                })
                .toList();
    }

    private void stored(GroupKey group, Step.Store step, Group written) {
        objects.groups().wrote(written);
        if (written.getStatus().revisions().size() == step.revisions().size()) {
            step.reports().forEach(report -> report(group, report));
        } else {
            memory.droppedAt = clock.instant();
            report(
                    group,
                    new TrialReport(
                            EventWriter.Type.WARNING, "OldCrds", "no trial can begin until the CRDs are upgraded"));
        }
    }

    private void report(GroupKey group, TrialReport report) {
        objects.group(group)
                .ifPresent(object ->
                        events.write(object.reference(), report.type(), "Trial", report.reason(), report.message()));
    }
}
