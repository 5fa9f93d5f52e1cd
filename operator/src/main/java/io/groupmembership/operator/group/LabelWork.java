package io.groupmembership.operator.group;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredGroups;
import io.groupmembership.operator.injection.MemberPod;
import io.groupmembership.operator.kubernetes.ClusterKey;
import io.groupmembership.operator.pod.PodInfo;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the label {@value MemberPod#LEADER_LABEL} on the pod that leads each group, and on no other. A turn writes one
 * pod, and removes a label before it adds one. The pod's change then causes the next turn.
 */
final class LabelWork implements WriteScheduler.Work<GroupKey> {
    /** The patch names the pod's UID, and another pod has that name now. */
    private static final int OTHER_UID = 422;

    private final ClusterKey cluster;
    private final GroupObjects objects;
    private final ClusterFollower follower;
    private final KubernetesClient kubernetes;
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
        this.kubernetes = kubernetes;
        this.metrics = metrics;
    }

    /** Returns the groups that need a turn. */
    Stream<GroupKey> podChanged(Optional<PodInfo> before, Optional<PodInfo> after) {
        before.filter(pod -> after.isEmpty() && isOwn(pod) && pod.lead().isLabelled() && !pod.terminating())
                .ifPresent(pod -> vanished.set(GroupObjects.groupOf(pod), pod, true));
        boolean same = before.isPresent()
                && after.isPresent()
                && before.get().uid().equals(after.get().uid())
                && before.get().group().equals(after.get().group())
                && before.get().lead().equals(after.get().lead());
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
                label(gone.get(), Optional.empty());
                vanished.set(group, gone.get(), false);
                return Outcome.AGAIN;
            });
        }
        if (!follower.read(MirroredGroups::isComplete)) {
            return Turn.Nothing.AT_ALL;
        }
        Optional<PodInfo> leader = leader(group);
        Optional<PodInfo> former = objects.labelledAsLeader(group)
                .filter(pod -> isOwn(pod) && !leader.map(PodInfo::uid).equals(Optional.of(pod.uid())))
                .findFirst();
        if (former.isPresent()) {
            return new Turn.Write(() -> label(former.get(), Optional.empty()));
        }
        return leader.filter(pod -> !pod.lead().label().equals(Optional.of(group.name())))
                .<Turn>map(pod -> new Turn.Write(() -> label(pod, Optional.of(group.name()))))
                .orElse(Turn.Nothing.AT_ALL);
    }

    /** Members report their own pod, so the pod must match. */
    private Optional<PodInfo> leader(GroupKey group) {
        return follower.read(groups -> groups.leader(group))
                .flatMap(member -> member.podUid()
                        .flatMap(objects.pods()::byUid)
                        .filter(pod -> isOwn(pod)
                                && GroupObjects.groupOf(pod).equals(group)
                                && pod.name().equals(member.memberId())));
    }

    /** @param value the name of a group, which needs no escapes; empty removes the label */
    private Outcome label(PodInfo pod, Optional<String> value) {
        String patch = "{\"metadata\":{\"uid\":\"" + pod.uid() + "\",\"labels\":{\"" + MemberPod.LEADER_LABEL + "\":"
                + value.map(name -> '"' + name + '"').orElse("null") + "}}}";
        return metrics.counted("leader-label", () -> {
            try {
                kubernetes
                        .pods()
                        .inNamespace(pod.namespace())
                        .withName(pod.name())
                        .patch(PatchContext.of(PatchType.JSON_MERGE), patch);
            } catch (KubernetesClientException e) {
                if (!isGone(e)) {
                    throw e;
                }
            }
            return Outcome.DONE;
        });
    }

    private static boolean isGone(KubernetesClientException e) {
        return e.getCode() == HttpURLConnection.HTTP_NOT_FOUND
                || (e.getCode() == OTHER_UID && String.valueOf(e.getMessage()).contains("metadata.uid"));
    }
}
