package io.groupmembership.operator.group;

import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.CurrentGroup;
import io.groupmembership.crds.CurrentGroup.MemberStatus;
import io.groupmembership.crds.CurrentGroup.PodOut;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.GroupFacts.Reach;
import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.GroupSummary;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.injection.PodNamespace;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.PodAbsence;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.MemberState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** Carries out the {@link GroupStatusDecision} of each group. */
final class StatusWork implements WriteScheduler.Work<GroupKey> {
    private static final Logger LOG = Logger.getLogger(StatusWork.class);

    private final MirroredCluster cluster;
    private final GroupObjects objects;
    private final ClusterFollower follower;
    private final Supplier<Reach> reach;
    private final PolicyWork policies;
    private final ShardWork shards;
    private final SliceWork slices;
    private final Silences silences;
    private final GroupWriter writer;
    private final BiConsumer<GroupObject, GroupStatus> written;
    private final GroupCreation creation;
    private final MirrorMetrics metrics;
    private final InstantSource clock;
    private final ConcurrentMap<GroupKey, GroupStatusDecision.NotMirrored.Reason> notMirrored =
            new ConcurrentHashMap<>();

    StatusWork(
            MirroredCluster cluster,
            GroupObjects objects,
            ClusterFollower follower,
            Supplier<Reach> reach,
            PolicyWork policies,
            ShardWork shards,
            SliceWork slices,
            Silences silences,
            GroupWriter writer,
            BiConsumer<GroupObject, GroupStatus> written,
            MirrorMetrics metrics,
            InstantSource clock) {
        this.cluster = cluster;
        this.objects = objects;
        this.follower = follower;
        this.reach = reach;
        this.policies = policies;
        this.shards = shards;
        this.slices = slices;
        this.silences = silences;
        this.writer = writer;
        this.written = written;
        this.creation = new GroupCreation(objects.pods());
        this.metrics = metrics;
        this.clock = clock;
    }

    /** How many groups have members but no object. */
    int notMirrored() {
        return notMirrored.size();
    }

    /** A group's object was deleted. */
    void deleted(GroupKey key) {
        creation.deleted(key, clock.instant());
    }

    @Override
    public Turn decide(GroupKey key) {
        Instant now = clock.instant();
        GroupStatusDecision decision = GroupStatusDecision.of(facts(key, now));
        remember(key, decision);
        return switch (decision) {
            case GroupStatusDecision.Create() -> new Turn.Write(() -> create(key));
            case GroupStatusDecision.Claim(GroupObject object, ClusterKey by) ->
                new Turn.Write(() -> claim(object, by));
            case GroupStatusDecision.DropOldLabel(GroupObject object) -> new Turn.Write(() -> dropOldLabel(object));
            case GroupStatusDecision.PatchStatus(GroupObject object, GroupStatus status, boolean idsAreKnown) ->
                new Turn.Write(() -> write(object, status, idsAreKnown));
            case GroupStatusDecision.Delete(GroupObject object) -> new Turn.Write(() -> delete(object));
            case GroupStatusDecision.Nothing(Optional<Instant> lookAgain) ->
                new Turn.Nothing(lookAgain.map(at -> Duration.between(now, at)));
            case GroupStatusDecision.NotMirrored(var reason) -> Turn.Nothing.AT_ALL;
        };
    }

    private GroupFacts facts(GroupKey key, Instant now) {
        Optional<GroupObject> object = objects.group(key);
        List<PodInfo> pods = objects.podsOf(key);
        List<PodInfo> awaited = pods.stream()
                .filter(pod -> pod.isWanted() && pod.cluster().equals(Optional.of(cluster.key())))
                .toList();
        Optional<GroupObject> own = object.filter(named -> named.cluster().equals(Optional.of(cluster.key())));
        // in one reading, so that the figures agree with the list
        Seen seen = follower.read(groups -> {
            GroupSummary summary =
                    groups.summary(key, GroupStatus.MAX_MEMBER_IDS).orElse(GroupSummary.NONE);
            Optional<MirroredMember> leader = groups.leader(key);
            List<WorkProblem> problems = WorkProblem.of(
                    silences.problemsOf(key),
                    leader,
                    pods,
                    own.map(named -> named.status().revisions()).orElse(List.of()));
            return new Seen(
                    groups.isComplete() ? Optional.of(summary) : Optional.empty(),
                    leader.map(MirroredMember::leadOrder),
                    own.map(named -> roster(named, groups, pods, leader, problems, summary.members()))
                            .orElse(Roster.EMPTY),
                    problems);
        });
        return new GroupFacts(
                cluster.key(),
                key,
                seen.group(),
                seen.token(),
                seen.roster(),
                seen.problems(),
                !awaited.isEmpty(),
                reach.get(),
                object,
                objects.verdict(key.namespace(), cluster.resource()),
                object.map(policies::state).orElseGet(PolicyState.Unknown::new),
                object.flatMap(named -> named.service().map(service -> slices.binding(named, service))),
                object.flatMap(named -> named.leaderService().map(service -> slices.binding(named, service))),
                object.flatMap(shards::seen),
                blockage(key, awaited, seen.roster()),
                List.copyOf(objects.alsoIn(key)),
                object.isPresent()
                        ? now
                        : creation.earliest(key, follower.read(groups -> groups.members(key)), awaited, now),
                now);
    }

    private Optional<Finding> blockage(GroupKey key, List<PodInfo> pods, Roster roster) {
        Set<String> out = roster.out().stream().map(PodOut::name).collect(Collectors.toSet());
        Set<String> silent = roster.listed().stream()
                .filter(member -> MemberState.SILENT.words().equals(member.state()))
                .map(MemberStatus::name)
                .collect(Collectors.toSet());
        Predicate<PodInfo> isSilent = pod -> silent.contains(pod.name()) || silences.wasRemoved(pod);
        List<PodInfo> troubled = pods.stream()
                .filter(pod -> pod.injected()
                        && (out.contains(pod.name()) || isSilent.test(pod))
                        && pod.run().isPresent())
                .sorted(Comparator.comparing(PodInfo::name))
                .limit(CurrentGroup.MAX_LISTED)
                .toList();
        if (troubled.isEmpty()) {
            return Optional.empty();
        }
        List<Blockage.Policy> all = objects.networkPolicies()
                .all()
                .filter(policy -> policy.namespace().equals(key.namespace())
                        || policy.namespace().equals(cluster.key().namespace()))
                .toList();
        Blockage blockage = new Blockage(cluster.key(), labelsOf(cluster.key().namespace()));
        return troubled.stream()
                .flatMap(pod -> blockage
                        .of(pod, isSilent.test(pod), out.contains(pod.name()), all)
                        .or(() -> blockage.atNodes(pod, labelsOf(key.namespace()), all)
                                .filter(_ -> out.contains(pod.name())))
                        .stream())
                .findFirst();
    }

    private Map<String, String> labelsOf(String namespace) {
        return objects.namespace(namespace).map(PodNamespace::labels).orElse(Map.of());
    }

    private record Seen(
            Optional<GroupSummary> group, Optional<Long> token, Roster roster, List<WorkProblem> problems) {}

    private Roster roster(
            GroupObject object,
            MirroredGroups groups,
            List<PodInfo> pods,
            Optional<MirroredMember> leader,
            List<WorkProblem> problems,
            int members) {
        GroupKey key = object.key();
        Roster.Builder roster = new Roster.Builder(
                pods,
                leader,
                WorkProblem.stopLeader(problems),
                silences.of(key),
                shards.seen(object).flatMap(ShardsSeen::owned));
        groups.forEachMember(key, roster::add);
        Optional<PodAbsence> refusal = cluster.refusalOfMembers(object, members);
        return roster.build(pod -> PodAbsence.of(pod, cluster.key(), silences.wasRemoved(pod), refusal));
    }

    private void remember(GroupKey key, GroupStatusDecision decision) {
        boolean elsewhere = false;
        if (decision instanceof GroupStatusDecision.NotMirrored(var reason)) {
            elsewhere = reason == GroupStatusDecision.NotMirrored.Reason.OTHER_CLUSTER;
            if (notMirrored.put(key, reason) != reason) {
                LOG.infof("group %s of %s has no object: %s", key, cluster.key(), reason);
            }
        } else {
            notMirrored.remove(key);
        }
        objects.setAlsoIn(key, cluster.key(), elsewhere);
    }

    /** Withdraws the report that this cluster has members in other clusters' groups. */
    void withdraw() {
        ClusterKey own = cluster.key();
        notMirrored.keySet().forEach(key -> objects.setAlsoIn(key, own, false));
        notMirrored.clear();
    }

    private Outcome create(GroupKey key) {
        Optional<Group> created = metrics.counted("group-create", () -> writer.create(key));
        created.ifPresent(objects.groups()::wrote);
        return created.isPresent() ? Outcome.DUE : Outcome.DONE;
    }

    private Outcome claim(GroupObject object, ClusterKey by) {
        Optional<Group> claimed = metrics.counted("group-claim", () -> writer.claim(object, by));
        claimed.ifPresent(objects.groups()::wrote);
        return claimed.isPresent() ? Outcome.DUE : Outcome.AGAIN;
    }

    private Outcome dropOldLabel(GroupObject object) {
        objects.groups().wrote(metrics.counted("group-label", () -> writer.dropOldLabel(object)));
        return Outcome.DUE;
    }

    private Outcome write(GroupObject object, GroupStatus status, boolean idsAreKnown) {
        metrics.counted("group-status", () -> writer.applyStatus(object, status, idsAreKnown))
                .ifPresent(objects.groups()::wrote);
        written.accept(object, status);
        return Outcome.DONE;
    }

    private Outcome delete(GroupObject object) {
        metrics.counted("group-delete", () -> {
            writer.delete(object);
            return true;
        });
        return Outcome.DONE;
    }
}
