package io.groupmembership.operator.cluster.plan;

import io.groupmembership.operator.cluster.plan.ClusterObservation.VolumeState;
import io.groupmembership.operator.cluster.plan.ClusterStep.Configure;
import io.groupmembership.operator.cluster.plan.ClusterStep.DeleteVolume;
import io.groupmembership.operator.cluster.plan.ClusterStep.Done;
import io.groupmembership.operator.cluster.plan.ClusterStep.DrawHeartbeatSecret;
import io.groupmembership.operator.cluster.plan.ClusterStep.DropClaim;
import io.groupmembership.operator.cluster.plan.ClusterStep.DropStatefulSet;
import io.groupmembership.operator.cluster.plan.ClusterStep.ForgetRecovery;
import io.groupmembership.operator.cluster.plan.ClusterStep.Form;
import io.groupmembership.operator.cluster.plan.ClusterStep.GrowVolume;
import io.groupmembership.operator.cluster.plan.ClusterStep.LowerReplicas;
import io.groupmembership.operator.cluster.plan.ClusterStep.MoveLeadership;
import io.groupmembership.operator.cluster.plan.ClusterStep.RaiseReplicas;
import io.groupmembership.operator.cluster.plan.ClusterStep.RecordIdentity;
import io.groupmembership.operator.cluster.plan.ClusterStep.Refuse;
import io.groupmembership.operator.cluster.plan.ClusterStep.Reset;
import io.groupmembership.operator.cluster.plan.ClusterStep.RestartPod;
import io.groupmembership.operator.cluster.plan.ClusterStep.Wait;
import io.groupmembership.protocol.api.RaftState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides the next step for a cluster only from what it observes, so a restarted operator simply continues.
 *
 * <p>{@link #next} tries the rules in order, and the first one that applies decides. So each rule may assume that none
 * before it applies. "The configuration" is the Raft configuration, read through the leader.
 *
 * <p>The configuration changes by one peer at a time, so that the majorities before and after share a node. The nodes
 * enforce this too.
 *
 * <p>The invariant: no step leaves the configuration without a majority of active peers, or restarts a node that the
 * majority needs. The nodes check this again, and refuse unsafe changes from any caller.
 *
 * <p>This class is longer than most, because safety depends on the order of the rules, which should be read in one
 * place.
 */
public final class ClusterPlan {
    public static final String DATA_LOST = "DataLost";
    public static final String MAJORITY_LOST = "MajorityLost";
    public static final String QUORUM_LOST = "QuorumLost";
    public static final String APPLYING = "Applying";
    static final String STALE_VOLUME = "StaleVolume";

    private final ClusterObservation observed;
    private final RecoveryPlan recovery;

    private ClusterPlan(ClusterObservation observed) {
        this.observed = observed;
        this.recovery = new RecoveryPlan(observed);
    }

    public static ClusterStep next(ClusterObservation observed) {
        ClusterPlan plan = new ClusterPlan(observed);
        return Stream.<Rule>of(
                        plan::createHeartbeatSecret,
                        plan::replacePvcTemplate,
                        plan::createStatefulSet,
                        plan::recreateStuckPod,
                        plan::recordIdentity,
                        plan.recovery::resumeRecorded,
                        plan::startVoters,
                        plan::refuseIfDataLost,
                        plan::refuseIfSecretMissing,
                        plan::formEmptyNode,
                        plan::awaitMajorityOrRecover,
                        plan::withdrawRecoveryRequest,
                        plan::awaitConfigurationChange,
                        plan::correctAwaitedPeers,
                        plan::removeWipedPeer,
                        plan::raiseReplicas,
                        plan::addPeer,
                        plan::resetRemovedPeer,
                        plan::awaitMissingNodes,
                        plan::removePeer,
                        plan::lowerReplicas,
                        plan::refuseForeignVolume,
                        plan::deleteUnusedVolume,
                        plan::restartOutdatedPod,
                        plan::growVolume,
                        plan::awaitSpecApplied)
                .flatMap(rule -> rule.apply().stream())
                .findFirst()
                .orElse(new Done());
    }

    /** One rule of the plan. It returns empty if it does not apply. */
    private interface Rule {
        Optional<ClusterStep> apply();
    }

    /** If there is no heartbeat Secret, creates one before any node runs without it. */
    private Optional<ClusterStep> createHeartbeatSecret() {
        return observed.hasHeartbeatSecret() ? Optional.empty() : Optional.of(new DrawHeartbeatSecret());
    }

    /**
     * If the cluster was never formed and its StatefulSet creates other volumes than the spec requests, deletes the
     * StatefulSet.
     */
    private Optional<ClusterStep> replacePvcTemplate() {
        boolean formed =
                observed.identity().isPresent() || observed.nodes().stream().anyMatch(NodeObservation::isFormed);
        return observed.pvcTemplateDiffers() && !formed ? Optional.of(new DropStatefulSet()) : Optional.empty();
    }

    /**
     * If there is no StatefulSet, or somebody has scaled it to zero, creates it with a pod for every node that may
     * vote. It first deletes our PVCs that never had a volume, because they may request one that can't exist.
     */
    private Optional<ClusterStep> createStatefulSet() {
        if (observed.statefulSetReplicas().orElse(0) > 0) {
            return Optional.empty();
        }
        Optional<Integer> unbound = observed.volumes(VolumeState.UNBOUND).stream()
                .filter(this::mayDeletePvc)
                .min(Integer::compare);
        if (observed.statefulSetReplicas().isEmpty() && unbound.isPresent()) {
            return Optional.of(new DropClaim(unbound.get()));
        }
        int volumes = observed.identity().isPresent()
                ? observed.volumes(VolumeState.HAS_DATA).stream()
                        .mapToInt(ordinal -> ordinal + 1)
                        .max()
                        .orElse(0)
                : 0;
        return Optional.of(new RaiseReplicas(Math.max(observed.desired().replicas(), volumes)));
    }

    /** If a pod's container does not run and its template is outdated, recreates the pod. */
    private Optional<ClusterStep> recreateStuckPod() {
        return observed.nodes().stream()
                .filter(node -> node.stuckReason().isPresent() && node.outdated() && !node.terminating())
                .findFirst()
                .map(node -> new RestartPod(node.nodeId(), node.stuckReason().orElse("")));
    }

    /**
     * If the cluster was never formed, records the volume of node 0 as its founder, once. Volumes that already belong
     * to a cluster are not taken over.
     */
    private Optional<ClusterStep> recordIdentity() {
        if (observed.identity().isPresent()) {
            return Optional.empty();
        }
        Optional<NodeObservation> formed =
                observed.nodes().stream().filter(NodeObservation::isFormed).findFirst();
        if (formed.isPresent()) {
            String clusterId = formed.get().state().map(RaftState::clusterId).orElse("");
            return Optional.of(new Refuse(
                    "FoundVolumes",
                    "the volume of " + formed.get().nodeId() + " belongs to cluster " + clusterId
                            + ", but its identity Secret is missing: restore the Secret, or delete the volumes"));
        }
        Optional<NodeObservation> first = observed.node(0).filter(NodeObservation::isUnformed);
        return Optional.of(first.flatMap(NodeObservation::state)
                .map(this::recordFounder)
                .orElseGet(() -> new Wait(
                        "NodesStarting", waitingFor(List.of(observed.names().nodeId(0))))));
    }

    /**
     * If the spec requests a backup, waits until node 0 has received one before it becomes the founder. An unformed
     * node has a recovery epoch only if it has received a backup.
     */
    private ClusterStep recordFounder(RaftState first) {
        return observed.desired().startsFromBackup() && first.recoveryEpoch() == 0
                ? new Wait(
                        "WaitingForBackup",
                        "waiting for a backup: gm restore FILE --kubernetes "
                                + observed.names().namespace() + "/"
                                + observed.names().name())
                : new RecordIdentity(first.peerId(), first.recoveryEpoch());
    }

    /**
     * If somebody has scaled the StatefulSet down, starts the voters again whose volumes still exist. This needs no
     * majority, because they may be that majority. If only node 0 is left and it can't tell who votes, node 1 starts
     * alone, because retained volumes must not start together. A request for a recovery is answered first.
     */
    private Optional<ClusterStep> startVoters() {
        boolean asksSecondNode =
                observed.configuration().isEmpty() && observed.desired().replicas() > 1;
        return (asksSecondNode ? Stream.of(1) : observed.votingOrdinals().reversed().stream())
                .filter(_ -> observed.desired().recoverFrom().isEmpty())
                .filter(ordinal -> ordinal >= replicas())
                .filter(observed.volumes(VolumeState.HAS_DATA)::contains)
                .findFirst()
                .map(highest -> new RaiseReplicas(highest + 1));
    }

    /**
     * If the cluster was formed and every volume is empty, reports that its data is lost, and never founds it again.
     */
    private Optional<ClusterStep> refuseIfDataLost() {
        boolean allAnswer = IntStream.range(0, replicas())
                .allMatch(ordinal ->
                        observed.node(ordinal).flatMap(NodeObservation::state).isPresent());
        List<NodeObservation> formed =
                observed.nodes().stream().filter(NodeObservation::isFormed).toList();
        boolean allEmpty = formed.stream().allMatch(node -> node.hasEmptyLog() && !observed.isForeign(node));
        boolean founderLost = observed.nodes().stream()
                .noneMatch(node -> node.isPeer(identity().founder()));
        if (allAnswer && allEmpty && founderLost) {
            return Optional.of(new Refuse(
                    DATA_LOST,
                    "all volumes of the cluster are empty: restore a volume, or delete the Secret "
                            + observed.names().identitySecret(0)
                            + (identity().recoveryEpoch() > 0 ? ", and those that add a number to this name," : "")
                            + (formed.isEmpty() ? "" : " and the nodes' PVCs and pods")
                            + " to start again without the old groups"));
        }
        return Optional.empty();
    }

    /**
     * Tells a node with an empty volume which cluster it belongs to. The founder founds the cluster, and the others
     * wait to be added. A node takes seconds to start once it is formed, so in a new cluster, the founder is formed
     * last, and all start together.
     */
    private Optional<ClusterStep> formEmptyNode() {
        Predicate<NodeObservation> isFounder = node -> node.isPeer(identity().founder());
        List<NodeObservation> empty = observed.nodes().stream()
                .filter(node -> node.isUnformed() && !node.terminating())
                .sorted(Comparator.comparing(isFounder::test))
                .toList();
        // the recovery epoch can't change before the founder is formed, or while there is a majority
        boolean epochIsKnown = empty.stream().anyMatch(isFounder)
                || (observed.hasMajority() && observed.leader().isPresent());
        if (empty.isEmpty() || !epochIsKnown) {
            return Optional.empty();
        }
        NodeObservation next = empty.getFirst();
        return Optional.of(new Form(next.nodeId(), next.peerId(), isFounder.test(next), minimumPeers()));
    }

    /**
     * Returns how many peers a node waits for. While a cluster is being formed, its nodes serve no clients until all of
     * them have joined. Later nodes wait for three peers at most, because a refused node may keep it from growing.
     */
    private int minimumPeers() {
        int desired = observed.desired().replicas();
        int awaited = observed.wasFormed() ? Math.min(desired, 3) : desired;
        return observed.configuration().size() < awaited ? awaited : 1;
    }

    /** Refuses to continue if a volume is in a later recovery epoch than the identity Secrets know. */
    private Optional<ClusterStep> refuseIfSecretMissing() {
        return observed.nodes().stream()
                .flatMap(node -> node.state().stream())
                .filter(state -> state.clusterId().equals(identity().clusterId())
                        && state.recoveryEpoch() > identity().recoveryEpoch())
                .findFirst()
                .map(state -> new Refuse(
                        "SecretMissing",
                        "the volume of " + state.nodeId() + " is at recovery epoch " + state.recoveryEpoch()
                                + ", but the Secret for that epoch is missing: restore "
                                + observed.names().identitySecret(state.recoveryEpoch())));
    }

    /**
     * Reports a foreign volume of a node that the spec requests. This comes after the changes of the configuration, so
     * that it blocks neither a repair nor scaling back.
     */
    private Optional<ClusterStep> refuseForeignVolume() {
        return refuseForeignVolumeAt(ordinal -> ordinal < observed.desired().replicas());
    }

    private Optional<ClusterStep> refuseForeignVolumeAt(IntPredicate ordinals) {
        return observed.nodes().stream()
                .filter(node -> ordinals.test(node.ordinal()) && observed.isForeign(node))
                .findFirst()
                .flatMap(NodeObservation::state)
                .map(state -> new Refuse(
                        STALE_VOLUME,
                        "the volume of " + state.nodeId() + " belongs to cluster " + state.clusterId()
                                + ", recovery epoch " + state.recoveryEpoch() + ", but this cluster is "
                                + identity().clusterId() + ", recovery epoch "
                                + identity().recoveryEpoch()
                                + ": delete its PVC data-" + state.nodeId() + " and its pod"));
    }

    /**
     * Waits while the configuration has no active majority, or reports that most volumes are lost. If the user has
     * chosen a node to recover from and every other peer is known to be gone, records that the cluster continues from
     * that node.
     */
    private Optional<ClusterStep> awaitMajorityOrRecover() {
        if (observed.hasMajority() && observed.leader().isPresent()) {
            return Optional.empty();
        }
        int peers = observed.configuration().size();
        // the right volume may still exist, so a foreign one in its place does not count as lost
        Optional<ClusterStep> foreign = refuseForeignVolumeAt(
                ordinal -> peers == 0 || observed.votingOrdinals().contains(ordinal));
        if (foreign.isPresent()) {
            return foreign;
        }
        if (peers == 0) {
            return Optional.of(new Wait("NodesStarting", "no node has reported its configuration yet"));
        }
        if (observed.desired().recoverFrom().isPresent() && peers > 1) {
            return Optional.of(
                    recovery.planRequested(observed.desired().recoverFrom().get()));
        }
        List<String> gone = observed.configuration().stream()
                .filter(recovery::isGone)
                .map(peer -> ClusterNames.nodeId(peer.peerId()))
                .toList();
        if (gone.size() == peers) {
            return Optional.of(
                    new Refuse(
                            MAJORITY_LOST,
                            "the volumes of all known voting nodes are lost (" + String.join(", ", gone)
                                    + "): first back up the volume of a remaining node, which may be incomplete"
                                    + " (docs/backup.md, From a stopped volume); then restore the lost volumes, or that backup"));
        }
        if (peers - gone.size() < peers / 2 + 1) {
            return Optional.of(new Refuse(
                    MAJORITY_LOST,
                    "the volumes of " + String.join(", ", gone) + " are lost, which is the majority of " + peers
                            + ": restore them, or recover from a remaining node: gm recover --kubernetes "
                            + observed.names().namespace() + "/"
                            + observed.names().name()
                            + " (docs/recovery.md, Forced recovery)"));
        }
        // a cluster that starts has lost nothing
        return Optional.of(new Wait(
                observed.wasFormed() ? QUORUM_LOST : "NodesStarting",
                observed.activeVoters() + " of " + peers + " nodes are active, but " + (peers / 2 + 1) + " are needed"
                        + listPeers("; missing: ", Optional::isEmpty)
                        + listPeers(
                                "; running without a leader: ",
                                node -> node.isPresent() && !node.get().isActive())));
    }

    /** @param wanted gets the node that answers as a peer, if there is one */
    private String listPeers(String label, Predicate<Optional<NodeObservation>> wanted) {
        List<String> nodeIds = observed.configuration().stream()
                .map(RaftState.Peer::peerId)
                .filter(peerId -> wanted.test(observed.nodes().stream()
                        .filter(node -> node.isPeer(peerId))
                        .findFirst()))
                .map(ClusterNames::nodeId)
                .toList();
        return nodeIds.isEmpty() ? "" : label + String.join(", ", nodeIds);
    }

    /** Withdraws the user's request to recover, which is no longer needed now that there is a majority. */
    private Optional<ClusterStep> withdrawRecoveryRequest() {
        return observed.desired().recoverFrom().map(_ -> new ForgetRecovery());
    }

    /** Waits while the configuration is in joint consensus. */
    private Optional<ClusterStep> awaitConfigurationChange() {
        return leaderState().oldPeers().isEmpty()
                ? Optional.empty()
                : Optional.of(new Wait("ConfigurationChanging", "the Raft configuration is being changed"));
    }

    /**
     * If the configuration has the size of the spec, but a node serves nobody because it was formed for a larger
     * cluster, sends it the new size.
     */
    private Optional<ClusterStep> correctAwaitedPeers() {
        return observed.nodes().stream()
                .filter(node ->
                        observed.configuration().size() >= observed.desired().replicas()
                                && observed.isVoter(node)
                                && node.isActive())
                .filter(node -> node.state()
                        .filter(state -> state.peers().equals(observed.configuration()))
                        .map(RaftState::awaitedPeers)
                        .filter(awaited -> awaited > observed.configuration().size())
                        .isPresent())
                .findFirst()
                .map(node -> new Form(
                        node.nodeId(),
                        node.peerId(),
                        node.isPeer(identity().founder()),
                        observed.desired().replicas()));
    }

    /** If a peer has lost its volume and its node is back as a new peer, removes the old peer. */
    private Optional<ClusterStep> removeWipedPeer() {
        for (RaftState.Peer peer : observed.wipedPeers()) {
            Optional<NodeObservation> successor = observed.node(ClusterNames.nodeId(peer.peerId()))
                    .filter(node -> node.isFormed() && !node.terminating() && !observed.isForeign(node));
            if (successor.isPresent()) {
                List<RaftState.Peer> rest = observed.configuration().stream()
                        .filter(other -> !other.equals(peer))
                        .toList();
                return Optional.of(configure(
                        "remove the old peer of "
                                + successor.get().nodeId()
                                + ", which has lost its volume and is back as a new peer",
                        rest));
            }
        }
        return Optional.empty();
    }

    /**
     * If the StatefulSet has too few replicas, raises them. Nodes with retained volumes start one at a time, each once
     * those before it have shown that their volumes are not foreign. Together, they could be a majority of another
     * cluster, and serve this one's clients.
     */
    private Optional<ClusterStep> raiseReplicas() {
        boolean allChecked = missingOrdinals()
                .filter(ordinal -> ordinal < replicas())
                .allMatch(ordinal -> observed.node(ordinal)
                        .filter(node -> node.state().isPresent() && !observed.isForeign(node))
                        .isPresent());
        int allowed = missingOrdinals()
                .filter(ordinal -> ordinal >= replicas() && hasOwnVolume(ordinal))
                .skip(allChecked ? 1 : 0)
                .findFirst()
                .orElse(observed.desired().replicas());
        return allowed > replicas() ? Optional.of(new RaiseReplicas(allowed)) : Optional.empty();
    }

    /** The ordinals that the spec requests, and that the configuration lacks. */
    private IntStream missingOrdinals() {
        TreeSet<Integer> voting = observed.votingOrdinals();
        return IntStream.range(0, observed.desired().replicas()).filter(ordinal -> !voting.contains(ordinal));
    }

    private boolean hasOwnVolume(int ordinal) {
        return observed.volumes(VolumeState.HAS_DATA).contains(ordinal) && mayDeletePvc(ordinal);
    }

    /** The running nodes of this cluster that the spec requests, and that the configuration lacks. */
    private Stream<NodeObservation> missingNodes() {
        return missingOrdinals()
                .mapToObj(observed::node)
                .flatMap(Optional::stream)
                .filter(node -> node.isRunning() && !node.terminating() && !observed.isForeign(node));
    }

    /** Adds the first new peer to the configuration. */
    private Optional<ClusterStep> addPeer() {
        List<NodeObservation> waiting =
                missingNodes().filter(node -> !node.wasAdmitted()).toList();
        if (waiting.isEmpty() || (waiting.size() == 1 && needsSecondPeer(waiting.getFirst()))) {
            return Optional.empty();
        }
        List<RaftState.Peer> peers = new ArrayList<>(observed.configuration());
        peers.add(observed.names().peer(waiting.getFirst().peerId()));
        return Optional.of(configure("admit " + waiting.getFirst().nodeId(), peers));
    }

    /**
     * Whether a new peer waits until a second one can follow it, so that the cluster does not stay at an even size,
     * which tolerates no more failures than one peer fewer. A single peer holds the only copy of the data, so it waits
     * only for a volume that may be refused. A peer that fills a gap is a repair, and does not wait.
     */
    private boolean needsSecondPeer(NodeObservation next) {
        int peers = observed.configuration().size();
        if (peers % 2 == 0 || next.ordinal() < observed.votingOrdinals().last()) {
            return false;
        }
        return peers > 1
                || missingNodes().anyMatch(NodeObservation::wasAdmitted)
                || refuseForeignVolume().isPresent();
    }

    /**
     * Resets a node that is back with the volume of a removed peer, if the PVC is ours. The node may refuse, so this
     * comes after the rules of a repair. It first gets the image and the volume size of the spec, which it may need.
     */
    private Optional<ClusterStep> resetRemovedPeer() {
        return missingNodes()
                .filter(node -> node.wasAdmitted() && hasOwnVolume(node.ordinal()))
                .findFirst()
                .map(node -> {
                    if (node.outdated()) {
                        return new RestartPod(node.nodeId(), "it is older than its template or its ServiceAccount");
                    }
                    return observed.volumes(VolumeState.TOO_SMALL).contains(node.ordinal())
                            ? new GrowVolume(node.ordinal())
                            : new Reset(node.nodeId(), node.peerId());
                });
    }

    /** If the configuration still lacks nodes, reports a volume that is in the way, or else waits for them. */
    private Optional<ClusterStep> awaitMissingNodes() {
        if (missingOrdinals().findAny().isEmpty()) {
            return Optional.empty();
        }
        List<String> absent = missingOrdinals()
                .filter(ordinal -> missingNodes().noneMatch(node -> node.ordinal() == ordinal))
                .mapToObj(observed.names()::nodeId)
                .toList();
        return missingNodes()
                .filter(NodeObservation::wasAdmitted)
                .findFirst()
                .<ClusterStep>map(node -> new Refuse(
                        STALE_VOLUME,
                        mayDeletePvc(node.ordinal())
                                ? "the PVC data-" + node.nodeId() + " was deleted, but is in use: delete the pod"
                                : "your PVC data-" + node.nodeId() + " already has a Raft log: replace it with an"
                                        + " empty one, and delete the pod"))
                .or(this::refuseForeignVolume)
                .or(() -> Optional.of(new Wait("NodesStarting", waitingFor(absent))));
    }

    /**
     * If the configuration is too large, moves leadership away from the nodes that must go, and then removes the one
     * with the highest ordinal.
     */
    private Optional<ClusterStep> removePeer() {
        int highest = observed.votingOrdinals().last();
        if (highest < observed.desired().replicas()) {
            return Optional.empty();
        }
        String leader = leaderState().nodeId();
        if (ClusterNames.ordinal(leader) >= observed.desired().replicas()) {
            return Optional.of(observed.nodes().stream()
                    .filter(node ->
                            node.ordinal() < observed.desired().replicas() && observed.isVoter(node) && node.isActive())
                    .findFirst()
                    .<ClusterStep>map(node -> new MoveLeadership(leader, node.nodeId()))
                    .orElseGet(() -> new Wait("NoSuccessor", "none of the remaining nodes can lead yet")));
        }
        List<RaftState.Peer> rest = observed.configuration().stream()
                .filter(peer -> ClusterNames.ordinal(ClusterNames.nodeId(peer.peerId())) != highest)
                .toList();
        long able = observed.nodes().stream()
                .filter(node -> node.ordinal() != highest && observed.isVoter(node) && node.isActive())
                // a drain may have evicted it
                .filter(node -> !node.terminating())
                .count();
        if (able < rest.size() / 2 + 1) {
            return Optional.of(new Refuse(
                    "UnsafeScaleDown",
                    "without " + observed.names().nodeId(highest) + " only " + able + " of " + rest.size()
                            + " nodes would be active: bring the others back first"));
        }
        String leaving = observed.names().nodeId(highest);
        return awaitSeats(leaving).or(() -> Optional.of(configure("remove " + leaving, rest)));
    }

    /**
     * If members have three seats, a node is removed or restarted only once the seats of the previous one have settled.
     */
    private Optional<ClusterStep> awaitSeats(String leaving) {
        List<String> others = leaderState().mustSettleBefore(leaving);
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of(new Wait(
                        "SeatsMoving",
                        "waiting for members to get new monitors after the change of " + String.join(", ", others)));
    }

    /** If the StatefulSet has too many replicas, lowers them. Their peers have left the configuration by now. */
    private Optional<ClusterStep> lowerReplicas() {
        return replicas() > observed.desired().replicas()
                ? Optional.of(new LowerReplicas(observed.desired().replicas()))
                : Optional.empty();
    }

    /** Deletes the volume of a node that was removed by scaling down, if the spec requests that. */
    private Optional<ClusterStep> deleteUnusedVolume() {
        return observed.volumes(VolumeState.HAS_DATA).stream()
                .filter(ordinal -> observed.desired().deletesVolumes()
                        && ordinal >= replicas()
                        && observed.node(ordinal).isEmpty())
                .filter(this::mayDeletePvc)
                .max(Integer::compare)
                .map(DeleteVolume::new);
    }

    private boolean mayDeletePvc(int ordinal) {
        return !observed.volumes(VolumeState.USER_CREATED).contains(ordinal);
    }

    /** If pods have an outdated template, restarts the followers one by one, and the leader last. */
    private Optional<ClusterStep> restartOutdatedPod() {
        List<NodeObservation> outdated =
                observed.nodes().stream().filter(NodeObservation::outdated).toList();
        if (outdated.isEmpty()) {
            return Optional.empty();
        }
        String leader = leaderState().nodeId();
        NodeObservation next = outdated.stream()
                .filter(node -> !node.ready())
                .findFirst()
                .or(() -> outdated.stream()
                        .filter(node -> !node.nodeId().equals(leader))
                        .findFirst())
                .orElse(outdated.getFirst());
        // ready is not enough: a new leader may not have reached a recreated node yet
        List<String> absent = observed.configuration().stream()
                .filter(peer -> !ClusterNames.nodeId(peer.peerId()).equals(next.nodeId()))
                .filter(peer -> leaderState().silentPeers().contains(peer.peerId())
                        || observed.nodes().stream()
                                .noneMatch(node -> node.isPeer(peer.peerId())
                                        && node.ready()
                                        && node.isActive()
                                        && !node.terminating()))
                .map(peer -> ClusterNames.nodeId(peer.peerId()))
                .toList();
        if (!absent.isEmpty()) {
            return Optional.of(new Wait("NodesStarting", waitingFor(absent)));
        }
        if (next.terminating()) {
            return Optional.of(new Wait("NodesStarting", waitingFor(List.of(next.nodeId()))));
        }
        if (next.nodeId().equals(leader) && observed.configuration().size() > 1) {
            String to = observed.nodes().stream()
                    .filter(node -> !node.nodeId().equals(leader) && observed.isVoter(node))
                    .findFirst()
                    .orElseThrow()
                    .nodeId();
            return Optional.of(new MoveLeadership(leader, to));
        }
        return awaitSeats(next.nodeId())
                .or(() -> Optional.of(
                        new RestartPod(next.nodeId(), "it is older than its template or its ServiceAccount")));
    }

    /**
     * Enlarges a volume that is smaller than the spec requests. This is the last change, because Kubernetes refuses it
     * if the storage class can't expand volumes.
     */
    private Optional<ClusterStep> growVolume() {
        return observed.volumes(VolumeState.TOO_SMALL).stream()
                .filter(ordinal -> ordinal < replicas())
                .min(Integer::compare)
                .map(GrowVolume::new);
    }

    /**
     * Waits until the objects were made from the present spec. Before that, pods may be outdated without showing it.
     */
    private Optional<ClusterStep> awaitSpecApplied() {
        return observed.specApplied() ? Optional.empty() : Optional.of(new Wait(APPLYING, "apply the changed spec"));
    }

    private Configure configure(String what, List<RaftState.Peer> peers) {
        return new Configure(
                what,
                observed.configuration().stream()
                        .map(RaftState.Peer::peerId)
                        .sorted()
                        .toList(),
                List.copyOf(peers));
    }

    private ClusterIdentity identity() {
        return observed.identity().orElseThrow();
    }

    private RaftState leaderState() {
        return observed.leader().orElseThrow();
    }

    private int replicas() {
        return observed.statefulSetReplicas().orElseThrow();
    }

    private static String waitingFor(List<String> nodeIds) {
        return "waiting for " + String.join(", ", nodeIds);
    }
}
