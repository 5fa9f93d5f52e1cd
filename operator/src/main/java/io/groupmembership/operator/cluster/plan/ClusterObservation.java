package io.groupmembership.operator.cluster.plan;

import io.groupmembership.protocol.api.RaftState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the operator knows about a cluster before it takes a step.
 *
 * @param specApplied whether the objects of the cluster were made from the present spec
 * @param wasFormed whether the status says that the nodes have formed a cluster
 * @param identity empty if the cluster was never formed
 * @param hasHeartbeatSecret whether the Secret that protects heartbeats exists
 * @param statefulSetReplicas empty if there is no StatefulSet
 * @param pvcTemplateDiffers whether the StatefulSet creates volumes of another size or class than the spec requests;
 *     false once the status says that the cluster was formed
 * @param nodes the nodes with existing pods, by ordinal
 * @param volumes for each state, the ordinals of the nodes whose volumes are in it
 */
public record ClusterObservation(
        ClusterNames names,
        Desired desired,
        boolean specApplied,
        boolean wasFormed,
        Optional<ClusterIdentity> identity,
        boolean hasHeartbeatSecret,
        Optional<Integer> statefulSetReplicas,
        boolean pvcTemplateDiffers,
        List<NodeObservation> nodes,
        Map<VolumeState, Set<Integer>> volumes) {
    /**
     * What the user requests in the cluster's spec and annotations.
     *
     * @param deletesVolumes whether to delete the volumes of nodes that are removed by scaling down
     * @param startsFromBackup whether a cluster that was never formed waits for a backup
     * @param recoverFrom the node that the user has chosen to recover from after losing a majority
     */
    public record Desired(
            int replicas, boolean deletesVolumes, boolean startsFromBackup, Optional<String> recoverFrom) {}

    /** What can be true of a node's PVC. Several states can apply at once. */
    public enum VolumeState {
        /** The PVC is not being deleted and may hold data, whether or not a pod uses it. */
        HAS_DATA,
        /** The PVC may hold data, or it was deleted but a pod may still use its volume. */
        POSSIBLY_IN_USE,
        /** The PVC never had a volume, and is not waiting for one with data. */
        UNBOUND,
        /** The PVC has a volume, and requests less storage than the spec. */
        TOO_SMALL,
        /** The PVC is not the operator's, and so is never deleted. */
        USER_CREATED
    }

    public ClusterObservation {
        nodes = nodes.stream()
                .sorted(Comparator.comparingInt(NodeObservation::ordinal))
                .toList();
        volumes = volumes.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, entry -> Set.copyOf(entry.getValue())));
    }

    /** Returns the ordinals of the nodes whose volumes are in this state. */
    public Set<Integer> volumes(VolumeState state) {
        return Objects.requireNonNull(volumes.get(state));
    }

    /** Returns this observation as it would be if the user had chosen to recover from this node. */
    public ClusterObservation recoveringFrom(String nodeId) {
        return new ClusterObservation(
                names,
                new Desired(desired.replicas, desired.deletesVolumes, desired.startsFromBackup, Optional.of(nodeId)),
                specApplied,
                wasFormed,
                identity,
                hasHeartbeatSecret,
                statefulSetReplicas,
                pvcTemplateDiffers,
                nodes,
                volumes);
    }

    /** Whether the node's volume belongs to another cluster, or to an earlier recovery epoch of this one. */
    boolean isForeign(NodeObservation node) {
        if (identity.isEmpty() || !node.isFormed()) {
            return false;
        }
        RaftState state = node.state().orElseThrow();
        long epoch = identity.get().recoveryEpoch() - (pendingSurvivor().isPresent() ? 1 : 0);
        return !state.clusterId().equals(identity.get().clusterId()) || state.recoveryEpoch() < epoch;
    }

    /** The node from which a recorded recovery will continue, while it is still in the previous epoch. */
    Optional<NodeObservation> pendingSurvivor() {
        return identity.flatMap(recorded -> nodes.stream()
                .filter(node -> node.isFormed() && node.isPeer(recorded.founder()))
                .filter(node -> node.state()
                        .filter(state -> state.clusterId().equals(recorded.clusterId())
                                && state.recoveryEpoch() == recorded.recoveryEpoch() - 1)
                        .isPresent())
                .findFirst());
    }

    private Stream<RaftState> ownStates() {
        return nodes.stream().filter(node -> !isForeign(node)).flatMap(node -> node.state().stream());
    }

    /** The state of the leader; if two nodes claim to lead, that of the latest term. */
    public Optional<RaftState> leader() {
        return ownStates()
                .filter(state -> state.role().equals("leader"))
                .max(Comparator.comparingLong(RaftState::term));
    }

    /** The configuration according to the leader, or else to the node with the longest log. */
    public List<RaftState.Peer> configuration() {
        return leader().or(() -> ownStates()
                        .filter(state -> !state.peers().isEmpty())
                        .max(Comparator.comparingLong(RaftState::lastLogTerm)
                                .thenComparingLong(RaftState::lastLogIndex)))
                .map(RaftState::peers)
                .orElse(List.of());
    }

    Optional<NodeObservation> node(int ordinal) {
        return nodes.stream().filter(node -> node.ordinal() == ordinal).findFirst();
    }

    public Optional<NodeObservation> node(String nodeId) {
        return nodes.stream().filter(node -> node.nodeId().equals(nodeId)).findFirst();
    }

    public boolean isVoter(NodeObservation node) {
        return configuration().stream().anyMatch(peer -> node.isPeer(peer.peerId()));
    }

    public int readyVoters() {
        return (int)
                nodes.stream().filter(node -> node.ready() && isVoter(node)).count();
    }

    /** How many peers of the configuration are active. */
    long activeVoters() {
        return nodes.stream().filter(node -> isVoter(node) && node.isActive()).count();
    }

    public boolean hasMajority() {
        int peers = configuration().size();
        return peers > 0 && activeVoters() >= peers / 2 + 1;
    }

    /** The ordinals in the configuration, in order. */
    public TreeSet<Integer> votingOrdinals() {
        return configuration().stream()
                .map(peer -> ClusterNames.ordinal(ClusterNames.nodeId(peer.peerId())))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Peers whose volumes are lost, and whose nodes are back as new peers. */
    List<RaftState.Peer> wipedPeers() {
        return configuration().stream()
                .filter(peer -> node(ClusterNames.nodeId(peer.peerId()))
                        .flatMap(NodeObservation::state)
                        .filter(state -> !state.peerId().equals(peer.peerId()))
                        .isPresent())
                .toList();
    }
}
