package io.groupmembership.operator.group.status;

import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.CurrentGroup;
import io.groupmembership.crds.CurrentGroup.MemberStatus;
import io.groupmembership.crds.CurrentGroup.PodOut;
import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.MirroredCluster;
import io.groupmembership.operator.group.cache.NetworkPolicyInfo;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.GroupWriter;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.GroupSummary;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.queue.MirrorMetrics;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import io.groupmembership.operator.group.status.GroupObservation.Reachability;
import io.groupmembership.operator.group.sync.JoinRefusalPoller;
import io.groupmembership.operator.group.sync.MemberHealthPoller;
import io.groupmembership.operator.group.sync.PolicyState;
import io.groupmembership.operator.group.sync.PolicySyncTask;
import io.groupmembership.operator.group.sync.ShardObservation;
import io.groupmembership.operator.group.sync.ShardSyncTask;
import io.groupmembership.operator.group.traffic.EndpointSliceTask;
import io.groupmembership.operator.injection.placement.PodNamespace;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.NonMemberReason;
import io.groupmembership.operator.pod.PodInfo;
import io.groupmembership.protocol.api.MemberState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** Carries out the {@link GroupStatusDecision} of each group. */
public final class GroupStatusTask implements WriteScheduler.Task<GroupKey> {
    private static final Logger LOG = Logger.getLogger(GroupStatusTask.class);

    private final MirroredCluster cluster;
    private final ObjectCache cache;
    private final ClusterFollower follower;
    private final Supplier<Reachability> reachability;
    private final PolicySyncTask policies;
    private final ShardSyncTask shards;
    private final EndpointSliceTask slices;
    private final MemberHealthPoller memberHealth;
    private final JoinRefusalPoller refusals;
    private final GroupWriter writer;
    private final BiConsumer<GroupObject, GroupStatus> onStatusWritten;
    private final GroupCreationDelay creation;
    private final MirrorMetrics metrics;
    private final InstantSource clock;
    private final ConcurrentMap<GroupKey, GroupStatusDecision.NotMirrored.Reason> notMirrored =
            new ConcurrentHashMap<>();

    public GroupStatusTask(
            MirroredCluster cluster,
            ObjectCache cache,
            ClusterFollower follower,
            Supplier<Reachability> reachability,
            PolicySyncTask policies,
            ShardSyncTask shards,
            EndpointSliceTask slices,
            MemberHealthPoller memberHealth,
            JoinRefusalPoller refusals,
            GroupWriter writer,
            BiConsumer<GroupObject, GroupStatus> onStatusWritten,
            MirrorMetrics metrics,
            InstantSource clock) {
        this.cluster = cluster;
        this.cache = cache;
        this.follower = follower;
        this.reachability = reachability;
        this.policies = policies;
        this.shards = shards;
        this.slices = slices;
        this.memberHealth = memberHealth;
        this.refusals = refusals;
        this.writer = writer;
        this.onStatusWritten = onStatusWritten;
        this.creation = new GroupCreationDelay(cache.pods());
        this.metrics = metrics;
        this.clock = clock;
    }

    /** How many groups have members but no object. */
    public int notMirrored() {
        return notMirrored.size();
    }

    /** A group's object was deleted. */
    public void onDeleted(GroupKey key) {
        creation.onDeleted(key, clock.instant());
    }

    @Override
    public Decision decide(GroupKey key) {
        Instant now = clock.instant();
        GroupStatusDecision decision = GroupStatusDecision.of(observe(key, now));
        trackUnmirrored(key, decision);
        return switch (decision) {
            case GroupStatusDecision.Create() -> new Decision.Write(() -> create(key));
            case GroupStatusDecision.Claim(GroupObject object, ClusterKey by) ->
                new Decision.Write(() -> claim(object, by));
            case GroupStatusDecision.DropOldLabel(GroupObject object) -> new Decision.Write(() -> dropOldLabel(object));
            case GroupStatusDecision.PatchStatus(GroupObject object, GroupStatus status, boolean idsAreKnown) ->
                new Decision.Write(() -> write(object, status, idsAreKnown));
            case GroupStatusDecision.Delete(GroupObject object) -> new Decision.Write(() -> delete(object));
            case GroupStatusDecision.Nothing(Optional<Instant> recheckAt) ->
                new Decision.Nothing(recheckAt.map(at -> Duration.between(now, at)));
            case GroupStatusDecision.NotMirrored(var reason) -> Decision.Nothing.NO_RECHECK;
        };
    }

    private GroupObservation observe(GroupKey key, Instant now) {
        Optional<GroupObject> object = cache.group(key);
        List<PodInfo> pods = cache.podsOf(key);
        List<PodInfo> awaited = pods.stream()
                .filter(pod -> pod.shouldBeMember() && pod.cluster().equals(Optional.of(cluster.key())))
                .toList();
        Optional<GroupObject> own = object.filter(named -> named.cluster().equals(Optional.of(cluster.key())));
        // in one reading, so that the figures agree with the list
        ViewSnapshot view = follower.read(groups -> {
            GroupSummary summary =
                    groups.summary(key, GroupStatus.MAX_MEMBER_IDS).orElse(GroupSummary.NONE);
            Optional<MirroredMember> leader = groups.leader(key);
            List<PodInfo> unfit = unfitPods(key, groups, pods);
            List<WorkloadProblem> problems = WorkloadProblem.of(
                    memberHealth.problemsOf(key),
                    leader,
                    pods,
                    own.map(named -> named.status().revisions()).orElse(List.of()),
                    unfit,
                    leader.isEmpty() ? ColdStartHints.of(pods, unfit, cache::service) : List.of());
            return new ViewSnapshot(
                    groups.isComplete() ? Optional.of(summary) : Optional.empty(),
                    leader.map(MirroredMember::leadOrder),
                    own.map(named -> roster(named, groups, pods, leader, problems, summary.members(), now))
                            .orElse(MemberPodSummary.EMPTY),
                    problems);
        });
        Set<String> out = view.roster().out().stream().map(PodOut::name).collect(Collectors.toSet());
        refusals.track(
                key,
                awaited.stream()
                        .filter(pod -> pod.injected()
                                && out.contains(pod.name())
                                && pod.run().isPresent())
                        .toList());
        return new GroupObservation(
                cluster.key(),
                key,
                view.group(),
                view.token(),
                view.roster(),
                view.problems(),
                !awaited.isEmpty(),
                reachability.get(),
                object,
                cache.verdict(key.namespace(), cluster.resource()),
                object.map(policies::state).orElseGet(PolicyState.Unknown::new),
                object.flatMap(named -> named.service().map(service -> slices.binding(named, service))),
                object.flatMap(named -> named.leaderService().map(service -> slices.binding(named, service))),
                object.flatMap(shards::observation),
                findNetworkBlock(key, awaited, out, view.roster()),
                List.copyOf(cache.alsoIn(key)),
                object.isPresent()
                        ? now
                        : creation.earliest(key, follower.read(groups -> groups.members(key)), awaited, now),
                now);
    }

    private static List<PodInfo> unfitPods(GroupKey key, MirroredGroups groups, List<PodInfo> pods) {
        Set<UUID> unfit = new HashSet<>();
        if (pods.stream().anyMatch(pod -> pod.lead().hasStandbyCheck())) {
            groups.forEachMember(
                    key, member -> member.podUid().filter(_ -> member.isUnfit()).ifPresent(unfit::add));
        }
        return pods.stream()
                .filter(pod -> pod.shouldBeMember() && unfit.contains(pod.uid()))
                .toList();
    }

    private Optional<Finding> findNetworkBlock(
            GroupKey key, List<PodInfo> pods, Set<String> out, MemberPodSummary roster) {
        Set<String> silent = roster.listed().stream()
                .filter(member -> MemberState.SILENT.words().equals(member.state()))
                .map(MemberStatus::name)
                .collect(Collectors.toSet());
        Predicate<PodInfo> isSilent = pod -> silent.contains(pod.name()) || memberHealth.wasRemovedForSilence(pod);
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
        List<NetworkPolicyInfo> all = cache.networkPolicies()
                .all()
                .filter(policy -> policy.namespace().equals(key.namespace())
                        || policy.namespace().equals(cluster.key().namespace()))
                .toList();
        NetworkPolicyDiagnosis diagnosis =
                new NetworkPolicyDiagnosis(cluster.key(), labelsOf(cluster.key().namespace()));
        return troubled.stream()
                .flatMap(pod -> diagnosis
                        .of(pod, isSilent.test(pod), out.contains(pod.name()), all)
                        .or(() -> diagnosis
                                .atNodes(pod, labelsOf(key.namespace()), all)
                                .filter(_ -> out.contains(pod.name())))
                        .stream())
                .findFirst();
    }

    private Map<String, String> labelsOf(String namespace) {
        return cache.namespace(namespace).map(PodNamespace::labels).orElse(Map.of());
    }

    private record ViewSnapshot(
            Optional<GroupSummary> group,
            Optional<Long> token,
            MemberPodSummary roster,
            List<WorkloadProblem> problems) {}

    private MemberPodSummary roster(
            GroupObject object,
            MirroredGroups groups,
            List<PodInfo> pods,
            Optional<MirroredMember> leader,
            List<WorkloadProblem> problems,
            int members,
            Instant now) {
        GroupKey key = object.key();
        MemberPodSummary.Builder roster = new MemberPodSummary.Builder(
                pods,
                leader,
                WorkloadProblem.makeLeaderUnavailable(problems),
                memberHealth.silentIncarnations(key),
                shards.observation(object).flatMap(ShardObservation::owned),
                now);
        groups.forEachMember(key, roster::add);
        Optional<NonMemberReason> full = cluster.refusalOfMembers(object, members);
        return roster.build(pod -> NonMemberReason.of(
                pod,
                cluster.key(),
                memberHealth.wasRemovedForSilence(pod),
                full.or(() -> refusals.refusalOf(key, pod).map(NonMemberReason::refused))));
    }

    private void trackUnmirrored(GroupKey key, GroupStatusDecision decision) {
        boolean elsewhere = false;
        if (decision instanceof GroupStatusDecision.NotMirrored(var reason)) {
            elsewhere = reason == GroupStatusDecision.NotMirrored.Reason.OTHER_CLUSTER;
            if (notMirrored.put(key, reason) != reason) {
                LOG.infof("group %s of %s has no object: %s", key, cluster.key(), reason);
            }
        } else {
            notMirrored.remove(key);
        }
        cache.setAlsoIn(key, cluster.key(), elsewhere);
    }

    /** Withdraws the report that this cluster has members in other clusters' groups. */
    public void withdrawConflicts() {
        ClusterKey own = cluster.key();
        notMirrored.keySet().forEach(key -> cache.setAlsoIn(key, own, false));
        notMirrored.clear();
    }

    private Outcome create(GroupKey key) {
        Optional<Group> created = metrics.runAndCount("group-create", () -> writer.create(key));
        created.ifPresent(cache.groups()::recordWrite);
        return created.isPresent() ? Outcome.REQUEUE_NOW : Outcome.DONE;
    }

    private Outcome claim(GroupObject object, ClusterKey by) {
        Optional<Group> claimed = metrics.runAndCount("group-claim", () -> writer.claim(object, by));
        claimed.ifPresent(cache.groups()::recordWrite);
        return claimed.isPresent() ? Outcome.REQUEUE_NOW : Outcome.REQUEUE;
    }

    private Outcome dropOldLabel(GroupObject object) {
        cache.groups().recordWrite(metrics.runAndCount("group-label", () -> writer.dropOldLabel(object)));
        return Outcome.REQUEUE_NOW;
    }

    private Outcome write(GroupObject object, GroupStatus status, boolean idsAreKnown) {
        metrics.runAndCount("group-status", () -> writer.applyStatus(object, status, idsAreKnown))
                .ifPresent(cache.groups()::recordWrite);
        onStatusWritten.accept(object, status);
        return Outcome.DONE;
    }

    private Outcome delete(GroupObject object) {
        metrics.runAndCount("group-delete", () -> {
            writer.delete(object);
            return true;
        });
        return Outcome.DONE;
    }
}
