package io.groupmembership.operator.cluster;

import io.groupmembership.operator.cluster.ClusterStep.Configure;
import io.groupmembership.operator.cluster.ClusterStep.DeleteVolume;
import io.groupmembership.operator.cluster.ClusterStep.Done;
import io.groupmembership.operator.cluster.ClusterStep.DrawHeartbeatSecret;
import io.groupmembership.operator.cluster.ClusterStep.DropClaim;
import io.groupmembership.operator.cluster.ClusterStep.DropStatefulSet;
import io.groupmembership.operator.cluster.ClusterStep.ForgetRecovery;
import io.groupmembership.operator.cluster.ClusterStep.Form;
import io.groupmembership.operator.cluster.ClusterStep.GrowVolume;
import io.groupmembership.operator.cluster.ClusterStep.LowerReplicas;
import io.groupmembership.operator.cluster.ClusterStep.MoveLeadership;
import io.groupmembership.operator.cluster.ClusterStep.RaiseReplicas;
import io.groupmembership.operator.cluster.ClusterStep.RecordIdentity;
import io.groupmembership.operator.cluster.ClusterStep.Refuse;
import io.groupmembership.operator.cluster.ClusterStep.RestartPod;
import io.groupmembership.operator.cluster.ClusterStep.Wait;
import io.groupmembership.protocol.api.RaftState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides the next step for a cluster only from what it observes, so a restarted operator simply continues.
 *
 * <p>Let C be the Raft configuration, read through the leader, and S the replicas of the StatefulSet. In this order:
 *
 * <ol>
 *   <li>There is no heartbeat Secret: create one, before any node runs without it.
 *   <li>The cluster was never formed, and the StatefulSet creates other volumes than the spec requests: delete it.
 *   <li>There is no StatefulSet, or somebody scaled it to zero: create it, with a pod for every node that may vote.
 *       First delete our claims that never had a volume, because they may request one that can't exist.
 *   <li>A pod's container does not run, and its template is outdated: recreate the pod.
 *   <li>The cluster was never formed: record the volume of node 0 as its founder, once. Volumes that already belong to
 *       a cluster are not taken over. If the spec asks for a backup, first wait until node 0 has received one.
 *   <li>A recovery is recorded, but the chosen node does not know yet: tell it to continue alone.
 *   <li>Tell nodes with empty volumes which cluster they belong to: the founder founds it, the others wait to be
 *       admitted. If the cluster was formed and every volume is empty, its data is lost: report that, and never found
 *       the cluster again.
 *   <li>A volume of another cluster or recovery epoch: refuse.
 *   <li>C has no active majority: wait. Or, if the user has chosen a node to recover from and every other peer of C is
 *       known to be gone, record that the cluster continues from it. Withdraw the request if it is no longer needed.
 *   <li>C is being changed: wait.
 *   <li>C has the size of the spec, but a node serves nobody because it was formed for a larger one: tell it.
 *   <li>A peer of C has lost its volume, and its node is back as a new peer: remove the old peer.
 *   <li>The leader can't send large snapshots, and its pod is outdated: move leadership to a node that can. If there is
 *       none yet and C is to grow, restart a follower first, unless the majority needs it.
 *   <li>S is too small: increase it, unless we have an old volume at one of the new ordinals.
 *   <li>Nodes wait to be admitted: admit the first of them. If C has three or five nodes, wait until two can be
 *       admitted, so that C does not stay at an even size.
 *   <li>C is too large: move leadership away from the nodes that must go, and remove the one with the highest ordinal.
 *   <li>S is too large: decrease it, and then delete the unused volumes, if requested.
 *   <li>Pods have an outdated template: restart the followers one by one, and the leader last.
 *   <li>A volume is smaller than the spec requests: enlarge it.
 *   <li>The objects were not made from the present spec yet, so pods may be outdated without showing it: wait.
 * </ol>
 *
 * <p>C changes by one peer at a time, so that the majorities before and after share a node. The nodes enforce this too,
 * but older ones do not.
 *
 * <p>If members have three seats, a node is removed or restarted only once the seats of the previous one have settled.
 *
 * <p>The invariant: no step leaves C without a majority of active peers, or restarts a node that the majority needs.
 * The nodes check this again, and refuse unsafe changes from any caller.
 *
 * <p>This class is longer than most, because safety depends on the order of the rules, which should be read in one
 * place.
 */
final class ClusterPlan {
    static final String DATA_LOST = "DataLost";
    static final String MAJORITY_LOST = "MajorityLost";
    static final String QUORUM_LOST = "QuorumLost";
    static final String APPLYING = "Applying";

    private final ClusterObservation seen;
    private final RecoveryPlan recovery;

    private ClusterPlan(ClusterObservation seen) {
        this.seen = seen;
        this.recovery = new RecoveryPlan(seen);
    }

    static ClusterStep next(ClusterObservation seen) {
        ClusterPlan plan = new ClusterPlan(seen);
        return Stream.<Rule>of(
                        plan::heartbeatSecret,
                        plan::otherClaims,
                        plan::statefulSet,
                        plan::stuckPod,
                        plan::identity,
                        plan.recovery::begun,
                        plan::dataLost,
                        plan::form,
                        plan::foreignVolume,
                        plan::majority,
                        plan::recoveryOver,
                        plan::changeInProgress,
                        plan::correctedSize,
                        plan::wipedPeer,
                        plan::oldLeader,
                        plan::raise,
                        plan::admit,
                        plan::remove,
                        plan::lower,
                        plan::volumes,
                        plan::roll,
                        plan::grow,
                        plan::specApplied)
                .flatMap(rule -> rule.apply().stream())
                .findFirst()
                .orElse(new Done());
    }

    /** Empty if the rule does not apply. */
    private interface Rule {
        Optional<ClusterStep> apply();
    }

    private Optional<ClusterStep> heartbeatSecret() {
        return seen.hasHeartbeatSecret() ? Optional.empty() : Optional.of(new DrawHeartbeatSecret());
    }

    private Optional<ClusterStep> otherClaims() {
        boolean formed = seen.identity().isPresent() || seen.nodes().stream().anyMatch(NodeSeen::isFormed);
        return seen.hasOtherClaims() && !formed ? Optional.of(new DropStatefulSet()) : Optional.empty();
    }

    private Optional<ClusterStep> statefulSet() {
        if (seen.statefulSetReplicas().orElse(0) > 0) {
            return Optional.empty();
        }
        Optional<Integer> unbound =
                seen.unbound().stream().filter(this::mayDeleteClaim).min(Integer::compare);
        if (seen.statefulSetReplicas().isEmpty() && unbound.isPresent()) {
            return Optional.of(new DropClaim(unbound.get()));
        }
        int volumes = seen.identity().isPresent()
                ? seen.claims().stream().mapToInt(ordinal -> ordinal + 1).max().orElse(0)
                : 0;
        return Optional.of(new RaiseReplicas(Math.max(seen.wanted(), volumes)));
    }

    private Optional<ClusterStep> identity() {
        if (seen.identity().isPresent()) {
            return Optional.empty();
        }
        Optional<NodeSeen> formed =
                seen.nodes().stream().filter(NodeSeen::isFormed).findFirst();
        if (formed.isPresent()) {
            String clusterId = formed.get().state().map(RaftState::clusterId).orElse("");
            return Optional.of(new Refuse(
                    "FoundVolumes",
                    "the volume of " + formed.get().nodeId() + " belongs to cluster " + clusterId
                            + ", but its identity Secret is missing: restore the Secret, or delete the volumes"));
        }
        Optional<NodeSeen> first = seen.node(0).filter(NodeSeen::isUnformed);
        return Optional.of(first.flatMap(NodeSeen::state)
                .map(this::found)
                .orElseGet(() -> new Wait(
                        "NodesStarting", waitingFor(List.of(seen.names().nodeId(0))))));
    }

    /** An unformed node has a recovery epoch only if it has received a backup. */
    private ClusterStep found(RaftState first) {
        return seen.startsFromBackup() && first.recoveryEpoch() == 0
                ? new Wait(
                        "WaitingForBackup",
                        "waiting for a backup: gm restore FILE --kubernetes "
                                + seen.names().namespace() + "/" + seen.names().name())
                : new RecordIdentity(first.peerId(), first.recoveryEpoch());
    }

    private Optional<ClusterStep> dataLost() {
        boolean allAnswer = IntStream.range(0, replicas())
                .allMatch(ordinal -> seen.node(ordinal).flatMap(NodeSeen::state).isPresent());
        boolean allEmpty = seen.nodes().stream().noneMatch(NodeSeen::isFormed);
        boolean founderLost = seen.nodes().stream().noneMatch(node -> node.isPeer(known().founder()));
        if (allAnswer && allEmpty && founderLost) {
            return Optional.of(new Refuse(
                    DATA_LOST,
                    "all volumes of the cluster are empty: restore a volume, or delete the Secret "
                            + seen.names().identitySecret(0)
                            + (known().recoveryEpoch() > 0 ? ", and those that add a number to this name," : "")
                            + " to start again without the old groups"));
        }
        return Optional.empty();
    }

    private Optional<ClusterStep> form() {
        for (NodeSeen node : seen.nodes()) {
            if (!node.isUnformed() || node.terminating()) {
                continue;
            }
            boolean founder = node.isPeer(known().founder());
            // others wait for a majority that can admit them: until then, the recovery epoch may still change
            if (founder || (seen.hasMajority() && seen.leader().isPresent())) {
                return Optional.of(new Form(node.nodeId(), node.peerId(), founder, minimumPeers()));
            }
        }
        return Optional.empty();
    }

    /**
     * While a cluster is being formed, its nodes serve no clients until all of them have joined; later nodes serve at
     * once.
     */
    private int minimumPeers() {
        int peers = seen.configuration().size();
        return peers < seen.wanted() ? seen.wanted() : 1;
    }

    private Optional<ClusterStep> foreignVolume() {
        return seen.nodes().stream()
                .filter(NodeSeen::isFormed)
                .filter(node -> !isOurs(node))
                .findFirst()
                .map(this::refuseVolume);
    }

    private ClusterStep refuseVolume(NodeSeen node) {
        RaftState state = node.state().orElseThrow();
        if (state.clusterId().equals(known().clusterId()) && state.recoveryEpoch() > known().recoveryEpoch()) {
            return new Refuse(
                    "SecretMissing",
                    "the volume of " + node.nodeId() + " is at recovery epoch " + state.recoveryEpoch()
                            + ", but the Secret for that epoch is missing: restore "
                            + seen.names().identitySecret(state.recoveryEpoch()));
        }
        return new Refuse(
                "StaleVolume",
                "the volume of " + node.nodeId() + " belongs to cluster " + state.clusterId() + ", recovery epoch "
                        + state.recoveryEpoch() + ", but this cluster is " + known().clusterId() + ", recovery epoch "
                        + known().recoveryEpoch() + ": delete its claim data-" + node.nodeId() + " and its pod");
    }

    private boolean isOurs(NodeSeen node) {
        return node.state()
                .map(state -> state.clusterId().equals(known().clusterId())
                        && state.recoveryEpoch() == known().recoveryEpoch())
                .orElse(false);
    }

    private Optional<ClusterStep> stuckPod() {
        return seen.nodes().stream()
                .filter(node -> node.stuck().isPresent() && node.outdated() && !node.terminating())
                .findFirst()
                .map(node -> new RestartPod(node.nodeId(), node.stuck().orElse("")));
    }

    private Optional<ClusterStep> majority() {
        if (seen.hasMajority() && seen.leader().isPresent()) {
            return Optional.empty();
        }
        int peers = seen.configuration().size();
        if (peers == 0) {
            return Optional.of(new Wait("NodesStarting", "no node has reported its configuration yet"));
        }
        if (seen.recoverFrom().isPresent() && peers > 1) {
            return Optional.of(recovery.asWished(seen.recoverFrom().get()));
        }
        List<String> gone = seen.configuration().stream()
                .filter(recovery::isGone)
                .map(peer -> ClusterNames.nodeId(peer.peerId()))
                .toList();
        if (peers - gone.size() < peers / 2 + 1) {
            return Optional.of(new Refuse(
                    MAJORITY_LOST,
                    "the volumes of " + String.join(", ", gone) + " are lost, which is the majority of " + peers
                            + ": restore them, or recover from a remaining node: gm recover --kubernetes "
                            + seen.names().namespace() + "/" + seen.names().name()
                            + " (docs/recovery.md, Forced recovery)"));
        }
        List<String> missing = seen.configuration().stream()
                .filter(peer -> seen.nodes().stream().noneMatch(node -> node.isPeer(peer.peerId()) && node.takesPart()))
                .map(peer -> ClusterNames.nodeId(peer.peerId()))
                .toList();
        // a cluster that starts has lost nothing
        return Optional.of(new Wait(
                seen.wasFormed() ? QUORUM_LOST : "NodesStarting",
                seen.takingPart() + " of " + peers + " nodes are active, but " + (peers / 2 + 1)
                        + " are needed; missing: " + String.join(", ", missing)));
    }

    private Optional<ClusterStep> recoveryOver() {
        return seen.recoverFrom().map(_ -> new ForgetRecovery());
    }

    private Optional<ClusterStep> changeInProgress() {
        return leading().oldPeers().isEmpty()
                ? Optional.empty()
                : Optional.of(new Wait("ConfigurationChanging", "the Raft configuration is being changed"));
    }

    private Optional<ClusterStep> correctedSize() {
        return seen.nodes().stream()
                .filter(node -> seen.configuration().size() >= seen.wanted() && seen.votes(node) && node.takesPart())
                .filter(node -> node.state()
                        .filter(state -> state.peers().equals(seen.configuration()))
                        .map(RaftState::awaitedPeers)
                        .filter(awaited -> awaited > seen.configuration().size())
                        .isPresent())
                .findFirst()
                .map(node -> new Form(node.nodeId(), node.peerId(), node.isPeer(known().founder()), seen.wanted()));
    }

    private Optional<ClusterStep> wipedPeer() {
        for (RaftState.Peer peer : seen.wipedPeers()) {
            Optional<NodeSeen> successor = seen.node(ClusterNames.nodeId(peer.peerId()))
                    .filter(node -> node.isFormed() && !node.terminating());
            if (successor.isPresent()) {
                List<RaftState.Peer> rest = seen.configuration().stream()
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

    /** Such a leader may run out of heap if a node that is admitted or restarted needs its snapshot. */
    private Optional<ClusterStep> oldLeader() {
        String leader = leading().nodeId();
        if (seen.node(leader)
                .filter(node -> node.outdated() && !node.sendsLargeSnapshots())
                .isEmpty()) {
            return Optional.empty();
        }
        return seen.nodes().stream()
                .filter(node -> node.sendsLargeSnapshots() && node.ordinal() < seen.wanted() && seen.votes(node))
                .filter(node -> node.ready() && node.takesPart() && !node.terminating())
                .filter(node -> !leading().silentPeers().contains(node.peerId()))
                .findFirst()
                .<ClusterStep>map(node -> new MoveLeadership(leader, node.nodeId()))
                .or(() -> seen.configuration().size() > 2
                                && seen.wanted() > seen.configuration().size()
                        ? roll()
                        : Optional.empty());
    }

    private Optional<ClusterStep> raise() {
        if (seen.wanted() <= replicas()) {
            return Optional.empty();
        }
        Optional<Integer> leftOver = seen.claims().stream()
                .filter(ordinal -> ordinal >= replicas() && ordinal < seen.wanted())
                // a hand-made claim may be new; if it is not, that shows before its node is admitted
                .filter(ordinal -> !seen.votingOrdinals().contains(ordinal) && mayDeleteClaim(ordinal))
                .min(Integer::compare);
        return Optional.of(leftOver.<ClusterStep>map(ordinal -> new Refuse(
                        "StaleVolume",
                        "the old claim data-" + seen.names().nodeId(ordinal)
                                + " still exists from before the cluster was scaled down:"
                                + " delete it, and the node will start with an empty volume"))
                .orElseGet(() -> new RaiseReplicas(seen.wanted())));
    }

    private Optional<ClusterStep> admit() {
        List<RaftState.Peer> now = seen.configuration();
        TreeSet<Integer> voting = seen.votingOrdinals();
        int missing = (int) IntStream.range(0, seen.wanted())
                .filter(ordinal -> !voting.contains(ordinal))
                .count();
        if (missing == 0) {
            return Optional.empty();
        }
        // don't stay at an even number of nodes: it tolerates no more failures than one node fewer
        int awaited = Math.min(missing, now.size() < 3 || now.size() % 2 == 0 ? 1 : 2);
        List<NodeSeen> waiting = seen.nodes().stream()
                .filter(node -> node.ordinal() < seen.wanted() && !voting.contains(node.ordinal()))
                .filter(node -> node.isFormed() && !node.terminating())
                .limit(awaited)
                .toList();
        if (waiting.size() < awaited) {
            return Optional.of(new Wait(
                    "NodesStarting",
                    waitingFor(IntStream.range(0, seen.wanted())
                            .filter(ordinal -> !voting.contains(ordinal))
                            .filter(ordinal -> seen.node(ordinal)
                                    .filter(NodeSeen::isFormed)
                                    .isEmpty())
                            .mapToObj(ordinal -> seen.names().nodeId(ordinal))
                            .toList())));
        }
        NodeSeen next = waiting.getFirst();
        if (seen.handMade().contains(next.ordinal())
                && !next.state().orElseThrow().peers().isEmpty()) {
            return Optional.of(new Refuse(
                    "StaleVolume",
                    "your claim data-" + next.nodeId() + " already has a Raft log: replace it by an empty one,"
                            + " and delete the pod"));
        }
        List<RaftState.Peer> peers = new ArrayList<>(now);
        peers.add(seen.names().peer(next.peerId()));
        return Optional.of(configure("admit " + next.nodeId(), peers));
    }

    private Optional<ClusterStep> remove() {
        int highest = seen.votingOrdinals().last();
        if (highest < seen.wanted()) {
            return Optional.empty();
        }
        String leader = leading().nodeId();
        if (ClusterNames.ordinal(leader) >= seen.wanted()) {
            return Optional.of(seen.nodes().stream()
                    .filter(node -> node.ordinal() < seen.wanted() && seen.votes(node) && node.takesPart())
                    .findFirst()
                    .<ClusterStep>map(node -> new MoveLeadership(leader, node.nodeId()))
                    .orElseGet(() -> new Wait("NoSuccessor", "none of the remaining nodes can lead yet")));
        }
        List<RaftState.Peer> rest = seen.configuration().stream()
                .filter(peer -> ClusterNames.ordinal(ClusterNames.nodeId(peer.peerId())) != highest)
                .toList();
        long able = seen.nodes().stream()
                .filter(node -> node.ordinal() != highest && seen.votes(node) && node.takesPart())
                // a drain may have evicted it
                .filter(node -> !node.terminating())
                .count();
        if (able < rest.size() / 2 + 1) {
            return Optional.of(new Refuse(
                    "UnsafeScaleDown",
                    "without " + seen.names().nodeId(highest) + " only " + able + " of " + rest.size()
                            + " nodes would be active: bring the others back first"));
        }
        String leaving = seen.names().nodeId(highest);
        return settling(leaving).or(() -> Optional.of(configure("remove " + leaving, rest)));
    }

    private Optional<ClusterStep> settling(String leaving) {
        List<String> others = leading().mustSettleBefore(leaving);
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of(new Wait("SeatsMoving", "waiting for the seats of " + String.join(", ", others)));
    }

    private Optional<ClusterStep> lower() {
        return replicas() > seen.wanted() ? Optional.of(new LowerReplicas(seen.wanted())) : Optional.empty();
    }

    private Optional<ClusterStep> volumes() {
        return seen.claims().stream()
                .filter(ordinal -> seen.deletesVolumes()
                        && ordinal >= replicas()
                        && seen.node(ordinal).isEmpty())
                .filter(this::mayDeleteClaim)
                .max(Integer::compare)
                .map(DeleteVolume::new);
    }

    private boolean mayDeleteClaim(int ordinal) {
        return !seen.handMade().contains(ordinal);
    }

    /** Comes last, because Kubernetes refuses this if the storage class can't expand volumes. */
    private Optional<ClusterStep> grow() {
        return seen.small().stream()
                .filter(ordinal -> ordinal < replicas())
                .min(Integer::compare)
                .map(GrowVolume::new);
    }

    private Optional<ClusterStep> specApplied() {
        return seen.specApplied() ? Optional.empty() : Optional.of(new Wait(APPLYING, "apply the changed spec"));
    }

    private Optional<ClusterStep> roll() {
        List<NodeSeen> outdated =
                seen.nodes().stream().filter(NodeSeen::outdated).toList();
        if (outdated.isEmpty()) {
            return Optional.empty();
        }
        String leader = leading().nodeId();
        NodeSeen next = outdated.stream()
                .filter(node -> !node.ready())
                .findFirst()
                .or(() -> outdated.stream()
                        .filter(node -> !node.nodeId().equals(leader))
                        .findFirst())
                .orElse(outdated.getFirst());
        // ready is not enough: a new leader may not have reached a recreated node yet
        List<String> absent = seen.configuration().stream()
                .filter(peer -> !ClusterNames.nodeId(peer.peerId()).equals(next.nodeId()))
                .filter(peer -> leading().silentPeers().contains(peer.peerId())
                        || seen.nodes().stream()
                                .noneMatch(node -> node.isPeer(peer.peerId())
                                        && node.ready()
                                        && node.takesPart()
                                        && !node.terminating()))
                .map(peer -> ClusterNames.nodeId(peer.peerId()))
                .toList();
        if (!absent.isEmpty()) {
            return Optional.of(new Wait("NodesStarting", waitingFor(absent)));
        }
        if (next.terminating()) {
            return Optional.of(new Wait("NodesStarting", waitingFor(List.of(next.nodeId()))));
        }
        if (next.nodeId().equals(leader) && seen.configuration().size() > 1) {
            String to = seen.nodes().stream()
                    .filter(node -> !node.nodeId().equals(leader) && seen.votes(node))
                    .findFirst()
                    .orElseThrow()
                    .nodeId();
            return Optional.of(new MoveLeadership(leader, to));
        }
        return settling(next.nodeId()).or(() -> Optional.of(new RestartPod(next.nodeId(), "its template is outdated")));
    }

    private Configure configure(String what, List<RaftState.Peer> peers) {
        return new Configure(
                what,
                seen.configuration().stream()
                        .map(RaftState.Peer::peerId)
                        .sorted()
                        .toList(),
                List.copyOf(peers));
    }

    private ClusterIdentity known() {
        return seen.identity().orElseThrow();
    }

    private RaftState leading() {
        return seen.leader().orElseThrow();
    }

    private int replicas() {
        return seen.statefulSetReplicas().orElseThrow();
    }

    private static String waitingFor(List<String> nodeIds) {
        return "waiting for " + String.join(", ", nodeIds);
    }
}
