package io.groupmembership.operator.group;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.group.slice.WantedEndpoints;
import io.groupmembership.operator.injection.MemberPod;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.PodInfo;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the label {@value MemberPod#LEADER_LABEL} on the pod that leads each group, and on no other, and
 * {@value MemberPod#SERVING_LABEL} on it while it should get traffic. A turn writes one
 * pod, and removes a label before it adds one. The pod's change then causes the next turn.
 */
final class LabelWork implements WriteScheduler.Work<GroupKey> {
    /** An unusual number, by which we know our own annotation. */
    private static final String DELETION_COST = "7117";

    private final ClusterKey cluster;
    private final GroupObjects objects;
    private final ClusterFollower follower;
    private final PodPatches patches;
    private final MirrorMetrics metrics;

    /** Labelled pods that the informer no longer shows, perhaps only because they have lost the group's label. */
    private final InverseIndex<GroupKey, PodInfo> vanished = new InverseIndex<>();

    LabelWork(
            ClusterKey cluster,
            GroupObjects objects,
            ClusterFollower follower,
            KubernetesClient kubernetes,
            MirrorMetrics metrics) {
        this.cluster = cluster;
        this.objects = objects;
        this.follower = follower;
        this.patches = new PodPatches(kubernetes);
        this.metrics = metrics;
    }

    /** Returns the groups that need a turn. */
    Stream<GroupKey> podChanged(Optional<PodInfo> before, Optional<PodInfo> after) {
        before.filter(pod -> after.isEmpty() && isOwn(pod) && pod.hasOurLabels() && !pod.terminating())
                .ifPresent(pod -> vanished.set(GroupObjects.groupOf(pod), pod, true));
        boolean same = before.isPresent()
                && after.isPresent()
                && before.get().uid().equals(after.get().uid())
                && before.get().group().equals(after.get().group())
                && before.get().labels().equals(after.get().labels())
                && before.get().lead().deletionCost().equals(after.get().lead().deletionCost())
                && !WantedEndpoints.differ(before.get(), after.get());
        return same
                ? Stream.of()
                : Stream.concat(before.stream(), after.stream())
                        .filter(this::isOwn)
                        .map(GroupObjects::groupOf);
    }

    private boolean isOwn(PodInfo pod) {
        return pod.cluster().equals(Optional.of(cluster));
    }

    @Override
    public Turn decide(GroupKey group) {
        Optional<PodInfo> gone = vanished.of(group).stream().findFirst();
        if (gone.isPresent()) {
            return new Turn.Write(() -> {
                label(gone.get(), "", "");
                vanished.set(group, gone.get(), false);
                return Outcome.AGAIN;
            });
        }
        if (!follower.read(MirroredGroups::isComplete)) {
            return Turn.Nothing.AT_ALL;
        }
        Optional<MirroredMember> member = follower.read(groups -> groups.leader(group));
        Optional<PodInfo> leader = member.flatMap(one -> podOf(one, group));
        Optional<PodInfo> former = objects.labelledAsLeader(group)
                .filter(pod -> isOwn(pod) && !leader.map(PodInfo::uid).equals(Optional.of(pod.uid())))
                .findFirst();
        if (former.isPresent()) {
            return new Turn.Write(() -> label(former.get(), "", ""));
        }
        String serves = leader.filter(pod -> WantedEndpoints.serves(pod, member.orElseThrow(), member))
                .map(PodInfo::group)
                .orElse("");
        return leader.filter(pod -> !pod.lead().label().equals(Optional.of(group.name()))
                        || !pod.labels()
                                .getOrDefault(MemberPod.SERVING_LABEL, "")
                                .equals(serves)
                        || !deletionCost(pod, true).isEmpty())
                .<Turn>map(pod -> new Turn.Write(() -> label(pod, group.name(), serves)))
                .orElse(Turn.Nothing.AT_ALL);
    }

    /** Members report their own pod, so the pod must match. */
    private Optional<PodInfo> podOf(MirroredMember member, GroupKey group) {
        return member.podUid()
                .flatMap(objects.pods()::byUid)
                .filter(pod -> isOwn(pod)
                        && GroupObjects.groupOf(pod).equals(group)
                        && pod.name().equals(member.memberId()));
    }

    /** Makes a ReplicaSet remove standbys first, unless the user has set a cost on any pod. */
    private Map<String, String> deletionCost(PodInfo pod, boolean leads) {
        boolean isWanted = leads
                && (pod.lead().runsCommand() || pod.leadsWhenReady())
                && objects.podsOf(GroupObjects.groupOf(pod)).stream()
                        .map(one -> one.lead().deletionCost())
                        .allMatch(cost -> cost.isEmpty() || cost.equals(DELETION_COST));
        return isWanted == pod.lead().deletionCost().equals(DELETION_COST)
                ? Map.of()
                : Map.of(MemberPod.DELETION_COST_ANNOTATION, isWanted ? DELETION_COST : "");
    }

    /** @param leads the name of the group, or empty to remove the label; the same for serves */
    private Outcome label(PodInfo pod, String leads, String serves) {
        return metrics.counted("leader-label", () -> {
            patches.label(
                    pod,
                    Map.of(MemberPod.LEADER_LABEL, leads, MemberPod.SERVING_LABEL, serves),
                    deletionCost(pod, !leads.isEmpty()));
            return Outcome.DONE;
        });
    }
}
