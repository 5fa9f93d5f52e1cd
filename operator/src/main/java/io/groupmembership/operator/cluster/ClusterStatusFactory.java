package io.groupmembership.operator.cluster;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupMembershipClusterStatus;
import io.groupmembership.crds.NodeStatus;
import io.groupmembership.crds.Survivor;
import io.groupmembership.operator.cluster.plan.ClusterIdentity;
import io.groupmembership.operator.cluster.plan.ClusterObservation;
import io.groupmembership.operator.cluster.plan.ClusterPlan;
import io.groupmembership.operator.cluster.plan.ClusterStep;
import io.groupmembership.operator.cluster.plan.NodeObservation;
import io.groupmembership.operator.cluster.plan.StepText;
import io.groupmembership.protocol.api.RaftState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates the status of a cluster from what was observed and the step that followed. */
public final class ClusterStatusFactory {
    private static final Set<String> NEED_NO_CHECK = Set.of(
            GroupMembershipClusterStatus.READY,
            GroupMembershipClusterStatus.FORMED,
            GroupMembershipClusterStatus.PAUSED);

    private ClusterStatusFactory() {}

    /**
     * @param before the current status
     * @param images the image of each pod
     * @param groups how many groups and members there are, if known
     * @param obstacle what keeps a node from being ready
     * @param warnings what else the user must correct
     */
    static GroupMembershipClusterStatus of(
            GroupMembershipClusterStatus before,
            ClusterObservation observed,
            ClusterStep step,
            List<String> images,
            Optional<Counts> groups,
            Optional<String> obstacle,
            List<ClusterWarning> warnings,
            long generation,
            Instant now) {
        Optional<RaftState> leader = observed.leader();
        List<String> distinct = images.stream().distinct().toList();
        List<Finding> findings = List.of(
                ready(observed, step, obstacle),
                formed(before, observed),
                scaling(step),
                refused(step, warnings),
                dataLost(step),
                quorum(observed, step),
                sharedMachine(observed));
        return with(before, findings, generation, now).toBuilder()
                .observedGeneration(generation)
                .replicas(observed.nodes().size())
                .readyReplicas(observed.readyVoters())
                .selector(observed.names().selectorText())
                .leader(leader.map(RaftState::nodeId).orElse(null))
                .term(leader.map(RaftState::term).orElse(before.term()))
                // keep the id if the identity Secret is lost: it shows that the cluster was formed
                .clusterId(observed.identity().map(ClusterIdentity::clusterId).orElse(before.clusterId()))
                .recoveryEpoch(observed.identity()
                        .map(identity -> (int) identity.recoveryEpoch())
                        .orElse(null))
                .nodes(observed.nodes().stream()
                        .map(node -> status(observed, node))
                        .toList())
                .groups(groups.map(Counts::groups).orElse(before.groups()))
                .members(groups.map(Counts::members).orElse(before.members()))
                .image(distinct.size() == 1 ? distinct.getFirst() : null)
                .build();
    }

    /**
     * The status after a reconcile that failed before the cluster was observed. The conditions that it would have
     * checked become unknown, and everything else stays as it was.
     *
     * @param ready unknown if there may be nodes
     */
    static GroupMembershipClusterStatus unobserved(
            GroupMembershipClusterStatus before, Status ready, ClusterStep.Wait step, long generation, Instant now) {
        Stream<Finding> unchecked = before.conditions().stream()
                .map(Condition::getType)
                .filter(type -> !NEED_NO_CHECK.contains(type))
                .map(type -> new Finding(type, Status.UNKNOWN, "NotChecked", "see the condition Ready"));
        Finding finding = new Finding(GroupMembershipClusterStatus.READY, ready, step.reason(), step.message());
        return with(before, Stream.concat(Stream.of(finding), unchecked).toList(), generation, now);
    }

    /** The status of a cluster that is refused before it was observed. */
    static GroupMembershipClusterStatus refusedUnobserved(
            GroupMembershipClusterStatus before, ClusterStep.Refuse step, long generation, Instant now) {
        GroupMembershipClusterStatus unready =
                unobserved(before, Status.FALSE, new ClusterStep.Wait(step.reason(), step.message()), generation, now);
        return with(unready, List.of(refused(step, List.of())), generation, now);
    }

    /** Adds whether the operator is paused. */
    static GroupMembershipClusterStatus withPause(
            GroupMembershipClusterStatus status, boolean paused, long generation, Instant now) {
        if (!paused
                && Conditions.find(status.conditions(), GroupMembershipClusterStatus.PAUSED)
                        .isEmpty()) {
            return status;
        }
        Finding finding = paused
                ? new Finding(
                        GroupMembershipClusterStatus.PAUSED,
                        Status.TRUE,
                        "PausedByAnnotation",
                        "the operator is paused: remove the annotation " + ApiGroup.PAUSED_ANNOTATION + " to resume")
                : new Finding(GroupMembershipClusterStatus.PAUSED, Status.FALSE, "NotPaused", "");
        return with(status, List.of(finding), generation, now);
    }

    /** Sets these conditions, and keeps the others. */
    static GroupMembershipClusterStatus with(
            GroupMembershipClusterStatus status, List<Finding> findings, long generation, Instant now) {
        List<Condition> conditions = status.conditions();
        for (Finding finding : findings) {
            conditions = Conditions.with(conditions, finding, generation, now);
        }
        return status.toBuilder().conditions(conditions).build();
    }

    /** How many groups have members, and how many members they have. */
    public record Counts(int groups, int members) {}

    private static NodeStatus status(ClusterObservation observed, NodeObservation node) {
        // a node that does not answer keeps its vote: only the node itself can tell that it is a new peer
        boolean votes = node.state().isPresent()
                ? observed.isVoter(node)
                : observed.votingOrdinals().contains(node.ordinal());
        return new NodeStatus(
                node.nodeId(),
                node.state().map(RaftState::peerId).orElse(null),
                node.state().map(RaftState::role).orElse(null),
                node.ready(),
                votes,
                survivor(observed, node).orElse(null));
    }

    private static Optional<Survivor> survivor(ClusterObservation observed, NodeObservation node) {
        if (observed.hasMajority() && observed.leader().isPresent()) {
            return Optional.empty();
        }
        // a starting node has no log yet
        return node.state()
                .filter(state -> observed.isVoter(node) && state.lastLogIndex() >= 0)
                .map(state -> {
                    Optional<RaftState.Contents> contents = Optional.ofNullable(state.contents());
                    return new Survivor(
                            state.lastLogTerm(),
                            state.lastLogIndex(),
                            contents.map(RaftState.Contents::groups).orElse(null),
                            contents.map(RaftState.Contents::members).orElse(null),
                            contents.map(RaftState.Contents::keys).orElse(null),
                            ClusterPlan.next(observed.recoveringFrom(node.nodeId()))
                                            instanceof ClusterStep.Refuse refusal
                                    ? refusal.message()
                                    : null);
                });
    }

    private static Finding ready(ClusterObservation observed, ClusterStep step, Optional<String> obstacle) {
        int ready = observed.readyVoters();
        String count = ready + " of " + observed.desired().replicas() + " nodes are ready";
        String suffix = obstacle.map(words -> ". " + words).orElse("");
        List<String> refused = observed.nodes().stream()
                .filter(NodeObservation::hasRefusedToken)
                .map(NodeObservation::nodeId)
                .toList();
        // a deleted pod does not come back without its account, so deleting another one could end the majority
        String tokenAdvice = ready < observed.desired().replicas()
                ? count + suffix
                : "If that lasts although the ServiceAccount "
                        + observed.names().serviceAccount()
                        + " exists, delete these pods one at a time. If it is missing, the operator creates it again,"
                        + " unless the cluster is paused";
        return switch (step) {
            case ClusterStep.Done _
            when !refused.isEmpty() ->
                new Finding(
                        GroupMembershipClusterStatus.READY,
                        Status.FALSE,
                        "TokenRefused",
                        "the Kubernetes API server refuses the tokens of " + String.join(", ", refused)
                                + ", so no pod can join through them. " + tokenAdvice);
            case ClusterStep.Done _
            when ready == observed.desired().replicas() ->
                new Finding(GroupMembershipClusterStatus.READY, Status.TRUE, "AllNodesReady", count);
            case ClusterStep.Done _ ->
                new Finding(GroupMembershipClusterStatus.READY, Status.FALSE, "NodesUnready", count + suffix);
            case ClusterStep.Wait wait ->
                new Finding(GroupMembershipClusterStatus.READY, Status.FALSE, wait.reason(), wait.message() + suffix);
            case ClusterStep.Refuse refusal ->
                new Finding(
                        GroupMembershipClusterStatus.READY, Status.FALSE, refusal.reason(), refusal.message() + suffix);
            default -> new Finding(GroupMembershipClusterStatus.READY, Status.FALSE, "InProgress", StepText.of(step));
        };
    }

    private static Finding formed(GroupMembershipClusterStatus before, ClusterObservation observed) {
        boolean formed = Conditions.holds(before.conditions(), GroupMembershipClusterStatus.FORMED)
                || (observed.leader().isPresent()
                        && observed.configuration().size() >= observed.desired().replicas());
        return formed
                ? new Finding(
                        GroupMembershipClusterStatus.FORMED,
                        Status.TRUE,
                        "Formed",
                        "the nodes are one cluster, "
                                + observed.identity()
                                        .map(ClusterIdentity::clusterId)
                                        .orElse("whose identity Secret is missing"))
                : new Finding(
                        GroupMembershipClusterStatus.FORMED,
                        Status.FALSE,
                        "Forming",
                        observed.configuration().size() + " of "
                                + observed.desired().replicas() + " nodes have joined the cluster");
    }

    private static Finding scaling(ClusterStep step) {
        boolean scaling = switch (step) {
            case ClusterStep.RaiseReplicas _,
                    ClusterStep.Reset _,
                    ClusterStep.Form _,
                    ClusterStep.RecordRecovery _,
                    ClusterStep.Recover _,
                    ClusterStep.ForgetRecovery _,
                    ClusterStep.Configure _,
                    ClusterStep.MoveLeadership _,
                    ClusterStep.LowerReplicas _,
                    ClusterStep.DeleteVolume _ -> true;
            case ClusterStep.DrawHeartbeatSecret _,
                    ClusterStep.DropClaim _,
                    ClusterStep.DropStatefulSet _,
                    ClusterStep.RecordIdentity _,
                    ClusterStep.RestartPod _,
                    ClusterStep.GrowVolume _,
                    ClusterStep.Wait _,
                    ClusterStep.Refuse _,
                    ClusterStep.Done _ -> false;
        };
        return new Finding(
                GroupMembershipClusterStatus.SCALING,
                Status.of(scaling),
                scaling ? "NodesChange" : "NoChange",
                scaling ? StepText.of(step) : "no node is being added, removed or replaced");
    }

    /** Returns the condition Refused, with the reason of the first refusal and the messages of all. */
    private static Finding refused(ClusterStep step, List<ClusterWarning> warnings) {
        List<ClusterWarning> all = new ArrayList<>(warnings);
        if (step instanceof ClusterStep.Refuse refusal) {
            all.addFirst(new ClusterWarning(refusal.reason(), refusal.message()));
        }
        return all.isEmpty()
                ? new Finding(GroupMembershipClusterStatus.REFUSED, Status.FALSE, "NothingRefused", "")
                : new Finding(
                        GroupMembershipClusterStatus.REFUSED,
                        Status.TRUE,
                        all.getFirst().reason(),
                        all.stream().map(ClusterWarning::message).collect(Collectors.joining(". Also: ")));
    }

    private static Finding dataLost(ClusterStep step) {
        return step instanceof ClusterStep.Refuse refusal && refusal.reason().equals(ClusterPlan.DATA_LOST)
                ? new Finding(GroupMembershipClusterStatus.DATA_LOST, Status.TRUE, refusal.reason(), refusal.message())
                : new Finding(GroupMembershipClusterStatus.DATA_LOST, Status.FALSE, "DataFound", "");
    }

    private static Finding quorum(ClusterObservation observed, ClusterStep step) {
        boolean lost = observed.wasFormed()
                && !(observed.hasMajority() && observed.leader().isPresent());
        return switch (step) {
            case ClusterStep.Wait wait
            when wait.reason().equals(ClusterPlan.QUORUM_LOST) ->
                new Finding(GroupMembershipClusterStatus.QUORUM_LOST, Status.TRUE, wait.reason(), wait.message());
            case ClusterStep.Refuse refusal
            when refusal.reason().equals(ClusterPlan.MAJORITY_LOST) ->
                new Finding(GroupMembershipClusterStatus.QUORUM_LOST, Status.TRUE, refusal.reason(), refusal.message());
            // also if the step is about something else: no node runs, or the operator is paused
            default ->
                lost
                        ? new Finding(
                                GroupMembershipClusterStatus.QUORUM_LOST,
                                Status.TRUE,
                                ClusterPlan.QUORUM_LOST,
                                "no majority of the nodes is active")
                        : new Finding(GroupMembershipClusterStatus.QUORUM_LOST, Status.FALSE, "Quorum", "");
        };
    }

    private static Finding sharedMachine(ClusterObservation observed) {
        Map<String, List<String>> nodes = observed.nodes().stream()
                .filter(node -> node.machine().isPresent())
                .collect(Collectors.groupingBy(
                        node -> node.machine().orElseThrow(),
                        TreeMap::new,
                        Collectors.mapping(NodeObservation::nodeId, Collectors.toList())));
        String shared = nodes.entrySet().stream()
                .filter(entry -> entry.getValue().size() > 1)
                .map(entry -> String.join(", ", entry.getValue()) + " run on " + entry.getKey())
                .collect(Collectors.joining("; "));
        return shared.isEmpty()
                ? new Finding(
                        GroupMembershipClusterStatus.SHARED_MACHINE,
                        Status.FALSE,
                        "NodesSpread",
                        "each node runs on its own machine")
                : new Finding(
                        GroupMembershipClusterStatus.SHARED_MACHINE,
                        Status.TRUE,
                        "NodesTogether",
                        shared + ": they fail together");
    }
}
