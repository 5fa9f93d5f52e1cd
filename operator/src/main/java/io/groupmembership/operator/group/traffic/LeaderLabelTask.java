package io.groupmembership.operator.group.traffic;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.group.cache.InverseIndex;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.PodPatcher;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.queue.MirrorMetrics;
import io.groupmembership.operator.group.queue.WriteScheduler;
import io.groupmembership.operator.group.queue.WriteScheduler.Decision;
import io.groupmembership.operator.group.queue.WriteScheduler.Outcome;
import io.groupmembership.operator.group.slice.DesiredEndpoints;
import io.groupmembership.operator.injection.annotations.MemberPod;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.PodInfo;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Keeps the label {@value MemberPod#LEADER_LABEL} on the pod that leads each group, and on no other, and
 * {@value MemberPod#SERVING_LABEL} on it while it should get traffic. A turn writes one
 * pod, and removes a label before it adds one. The pod's change then causes the next turn.
 */
public final class LeaderLabelTask implements WriteScheduler.Task<GroupKey> {
    /**
     * The deletion cost of the leader's pod. The number is unusual, so that we can tell our annotation from a user's.
     */
    private static final String DELETION_COST = "7117";

    private final ClusterKey cluster;
    private final ObjectCache cache;
    private final ClusterFollower follower;
    private final PodPatcher patcher;
    private final MirrorMetrics metrics;

    /** Labelled pods that the informer no longer shows, perhaps only because they have lost the group's label. */
    private final InverseIndex<GroupKey, PodInfo> vanished = new InverseIndex<>();

    public LeaderLabelTask(
            ClusterKey cluster,
            ObjectCache cache,
            ClusterFollower follower,
            KubernetesClient kubernetes,
            MirrorMetrics metrics) {
        this.cluster = cluster;
        this.cache = cache;
        this.follower = follower;
        this.patcher = new PodPatcher(kubernetes);
        this.metrics = metrics;
    }

    /** Returns the groups that need a turn. */
    public Stream<GroupKey> onPodChanged(Optional<PodInfo> before, Optional<PodInfo> after) {
        before.filter(pod -> after.isEmpty()
                        && isOwn(pod)
                        && pod.hasLeaderLabels()
                        && !pod.status().terminating())
                .ifPresent(pod -> vanished.set(ObjectCache.groupOf(pod), pod, true));
        boolean same = before.isPresent()
                && after.isPresent()
                && before.get().uid().equals(after.get().uid())
                && before.get().group().equals(after.get().group())
                && before.get().labels().equals(after.get().labels())
                && before.get().lead().deletionCost().equals(after.get().lead().deletionCost())
                && !DesiredEndpoints.differ(before.get(), after.get());
        return same
                ? Stream.of()
                : Stream.concat(before.stream(), after.stream())
                        .filter(this::isOwn)
                        .map(ObjectCache::groupOf);
    }

    /** Looks for leaders that lost their group's label before this task began, and reports their groups. */
    public Decision findVanished(Consumer<GroupKey> needsTurn) {
        return new Decision.Write(() -> {
            cache.fetchLeadersWithoutGroup().stream()
                    .flatMap(pod -> onPodChanged(Optional.of(pod), Optional.empty()))
                    .forEach(needsTurn);
            return Outcome.DONE;
        });
    }

    private boolean isOwn(PodInfo pod) {
        return pod.cluster().equals(Optional.of(cluster));
    }

    @Override
    public Decision decide(GroupKey group) {
        Optional<PodInfo> gone = vanished.of(group).stream().findFirst();
        if (gone.isPresent()) {
            return new Decision.Write(() -> {
                label(gone.get(), "", "");
                vanished.set(group, gone.get(), false);
                return Outcome.REQUEUE;
            });
        }
        if (!follower.read(MirroredGroups::isComplete)) {
            return Decision.Nothing.NO_RECHECK;
        }
        Optional<MirroredMember> member = follower.read(groups -> groups.leader(group));
        Optional<PodInfo> leader = member.flatMap(one -> podOf(one, group));
        Optional<PodInfo> former = cache.labelledAsLeader(group)
                .filter(pod -> isOwn(pod) && !leader.map(PodInfo::uid).equals(Optional.of(pod.uid())))
                .findFirst();
        if (former.isPresent()) {
            return new Decision.Write(() -> label(former.get(), "", ""));
        }
        String serves = leader.filter(pod -> DesiredEndpoints.serves(pod, member.orElseThrow(), member))
                .map(PodInfo::group)
                .orElse("");
        return leader.filter(pod -> !pod.lead().label().equals(Optional.of(group.name()))
                        || !pod.labels()
                                .getOrDefault(MemberPod.SERVING_LABEL, "")
                                .equals(serves)
                        || !deletionCost(pod, true).isEmpty())
                .<Decision>map(pod -> new Decision.Write(() -> label(pod, group.name(), serves)))
                .orElse(Decision.Nothing.NO_RECHECK);
    }

    /** Finds the member's pod. Members report the UID themselves, so its cluster, group and name must match too. */
    private Optional<PodInfo> podOf(MirroredMember member, GroupKey group) {
        return member.podUid()
                .flatMap(cache.pods()::byUid)
                .filter(pod -> isOwn(pod)
                        && ObjectCache.groupOf(pod).equals(group)
                        && pod.name().equals(member.memberId()));
    }

    /**
     * Returns the change to the pod's deletion cost, if one is needed. The cost makes a ReplicaSet remove standbys
     * first, and is not used if the user has set one on any pod.
     */
    private Map<String, String> deletionCost(PodInfo pod, boolean leads) {
        boolean isWanted = leads
                && (pod.lead().runsWhileLeader() || pod.leadsWhenReady())
                && cache.podsOf(ObjectCache.groupOf(pod)).stream()
                        .map(one -> one.lead().deletionCost())
                        .allMatch(cost -> cost.isEmpty() || cost.equals(DELETION_COST));
        return isWanted == pod.lead().deletionCost().equals(DELETION_COST)
                ? Map.of()
                : Map.of(MemberPod.DELETION_COST_ANNOTATION, isWanted ? DELETION_COST : "");
    }

    /**
     * Writes the leader's labels and the deletion cost of a pod.
     *
     * @param leads the name of the group, or empty to remove the label; the same for serves
     */
    private Outcome label(PodInfo pod, String leads, String serves) {
        return metrics.runAndCount("leader-label", () -> {
            patcher.label(
                    pod,
                    Map.of(MemberPod.LEADER_LABEL, leads, MemberPod.SERVING_LABEL, serves),
                    deletionCost(pod, !leads.isEmpty()));
            return Outcome.DONE;
        });
    }
}
