package io.groupmembership.operator.group;

import io.fabric8.kubernetes.api.model.ObjectReference;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.TrialDecision.Contender;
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
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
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
        EventWriter events,
        InstantSource clock)
        implements WriteScheduler.Work<GroupKey> {
    private static final Logger LOG = Logger.getLogger(TrialWork.class);
    private static final Turn SOON = new Turn.Nothing(Optional.of(Duration.ofSeconds(1)));

    @Override
    public Turn decide(GroupKey group) {
        if (!objects.hasTrials(group)) {
            return Turn.Nothing.AT_ALL;
        }
        // an old view would make a trial fail that is going well
        if (!follower.isConnected() || !follower.read(MirroredGroups::isComplete)) {
            return SOON;
        }
        List<Contender> pods = follower.read(groups -> contenders(group, groups));
        boolean preempts = objects.group(group)
                .map(policies::state)
                .filter(state ->
                        state instanceof PolicyState.InForce(Policy policy) && Boolean.TRUE.equals(policy.preempt()))
                .isPresent();
        return switch (new TrialDecision(pods, preempts, clock.instant()).next()) {
            case Step.Annotate step -> new Turn.Write(() -> annotate(group, step));
            case Step.MoveLead(PodInfo pod) ->
                new Turn.Write(() -> {
                    nodes.moveLead(group, pod.name())
                            .ifPresent(
                                    why -> LOG.debugf("%s: the lead does not move to %s: %s", group, pod.name(), why));
                    return Outcome.AGAIN;
                });
            case Step.Nothing(boolean isUnderWay) ->
                isUnderWay || pods.stream().anyMatch(one -> !one.answers()) ? SOON : Turn.Nothing.AT_ALL;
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

    private Outcome annotate(GroupKey group, Step.Annotate step) {
        PodInfo pod = step.pod();
        if (patches.annotate(pod, Map.of(step.key(), step.value()))) {
            ObjectReference regarding = objects.group(group)
                    .map(GroupObject::reference)
                    .orElseGet(() -> EventWriter.pod(
                            pod.namespace(), pod.name(), pod.uid().toString()));
            step.report()
                    .ifPresent(report ->
                            events.write(regarding, report.type(), "Trial", report.reason(), report.message()));
        }
        return Outcome.AGAIN;
    }
}
