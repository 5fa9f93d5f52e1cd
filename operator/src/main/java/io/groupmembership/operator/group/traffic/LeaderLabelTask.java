package io.groupmembership.operator.group.traffic;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.group.cache.InverseIndex;
import io.groupmembership.operator.group.cache.ObjectCache;
import io.groupmembership.operator.group.client.PodPatcher;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MemberRun;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the label {@value MemberPod#LEADER_LABEL} on the pod that leads each group, and on no other, and
 * {@value MemberPod#SERVING_LABEL} on it while it should get traffic. Fit standbys get
 * {@value MemberPod#STANDBY_LABEL}. A turn writes one pod: it removes a leader's label before it adds one, and turns to
 * the standbys last. The pod's change then causes the next turn.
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
                        && (pod.hasLeaderLabels() || pod.hasStandbyLabel())
                        && !pod.status().terminating())
                .ifPresent(pod -> vanished.set(ObjectCache.groupOf(pod), pod, true));
        boolean same = before.isPresent()
                && after.isPresent()
                && before.get().uid().equals(after.get().uid())
                && before.get().group().equals(after.get().group())
                && before.get().labels().equals(after.get().labels())
                && before.get().lead().deletionCost().equals(after.get().lead().deletionCost())
                && before.get().run().equals(after.get().run())
                && !DesiredEndpoints.differ(before.get(), after.get());
        return same
                ? Stream.of()
                : Stream.concat(before.stream(), after.stream())
                        .filter(this::isOwn)
                        .map(ObjectCache::groupOf);
    }

    /** Looks for labelled pods that lost their group's label before this task began, and reports their groups. */
    public Decision findVanished(Consumer<GroupKey> needsTurn) {
        return new Decision.Write(() -> {
            cache.fetchLabelledWithoutGroup().stream()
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
                        || pod.hasStandbyLabel()
                        || !deletionCost(pod, true).isEmpty())
                .<Decision>map(pod -> new Decision.Write(() -> label(pod, group.name(), serves)))
                .orElseGet(() -> labelStandby(group, member));
    }

    /** Corrects the first pod whose standby label is missing or wrong. */
    private Decision labelStandby(GroupKey group, Optional<MirroredMember> leader) {
        List<PodInfo> pods = cache.podsOf(group).stream()
                .filter(pod -> isOwn(pod) && (pod.lead().hasStandbyCheck() || pod.hasStandbyLabel()))
                .toList();
        if (pods.isEmpty()) {
            return Decision.Nothing.NO_RECHECK;
        }
        Set<UUID> fit = follower.read(groups -> groups.members(group)).stream()
                .filter(member -> !leader.map(MirroredMember::incarnation).equals(Optional.of(member.incarnation())))
                .flatMap(member -> podOf(member, group).filter(pod -> isFitStandby(member, pod)).stream())
                .map(PodInfo::uid)
                .collect(Collectors.toSet());
        for (PodInfo pod : pods) {
            String wanted = fit.contains(pod.uid()) ? group.name() : "";
            if (!pod.labels().getOrDefault(MemberPod.STANDBY_LABEL, "").equals(wanted)) {
                return new Decision.Write(() -> write(pod, Map.of(MemberPod.STANDBY_LABEL, wanted), Map.of()));
            }
        }
        return Decision.Nothing.NO_RECHECK;
    }

    /** A standby with a check has a place in line only while it passes that check. */
    private static boolean isFitStandby(MirroredMember member, PodInfo pod) {
        return pod.lead().hasStandbyCheck()
                && pod.shouldBeMember()
                && member.leadOrder() != 0
                && !member.isDrained()
                && (member.run() == 0 || MemberRun.isCurrent(member, pod));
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
     * Writes the leader's labels and the deletion cost of a pod, and removes the label of a standby.
     *
     * @param leads the name of the group, or empty to remove the label; the same for serves
     */
    private Outcome label(PodInfo pod, String leads, String serves) {
        return write(
                pod,
                Map.of(MemberPod.LEADER_LABEL, leads, MemberPod.SERVING_LABEL, serves, MemberPod.STANDBY_LABEL, ""),
                deletionCost(pod, !leads.isEmpty()));
    }

    private Outcome write(PodInfo pod, Map<String, String> labels, Map<String, String> annotations) {
        return metrics.runAndCount("leader-label", () -> {
            patcher.label(pod, labels, annotations);
            return Outcome.DONE;
        });
    }
}
