package io.groupmembership.operator.cluster;

import io.groupmembership.protocol.api.RaftState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the operator knows about a cluster before it takes a step.
 *
 * @param wanted how many nodes the spec asks for
 * @param deletesVolumes whether to delete the volumes of nodes that are removed by scaling down
 * @param startsFromBackup whether a cluster that was never formed waits for a backup
 * @param specApplied whether the objects of the cluster were made from the present spec
 * @param wasFormed whether the status says that the nodes have formed a cluster
 * @param recoverFrom the node that the user has chosen to recover from after losing a majority
 * @param identity empty if the cluster was never formed
 * @param hasHeartbeatSecret whether the Secret that protects heartbeats exists
 * @param statefulSetReplicas empty if there is no StatefulSet
 * @param hasOtherClaims whether the StatefulSet creates volumes of another size or class than the spec requests; false
 *     once the status says that the cluster was formed
 * @param nodes the nodes with existing pods, by ordinal
 * @param claims the ordinals of existing volumes, whether or not a pod uses them; excludes those that never had data
 * @param perhapsUsed these ordinals, and those of deleted volumes that a pod may still use
 * @param unbound the ordinals of claims that never had a volume, and are not waiting for one with data
 * @param small the ordinals of volumes whose claims request less than the spec
 * @param handMade the ordinals of claims that are not the operator's, and so are never deleted
 */
public record ClusterObservation(
        ClusterNames names,
        int wanted,
        boolean deletesVolumes,
        boolean startsFromBackup,
        boolean specApplied,
        boolean wasFormed,
        Optional<String> recoverFrom,
        Optional<ClusterIdentity> identity,
        boolean hasHeartbeatSecret,
        Optional<Integer> statefulSetReplicas,
        boolean hasOtherClaims,
        List<NodeSeen> nodes,
        Set<Integer> claims,
        Set<Integer> perhapsUsed,
        Set<Integer> unbound,
        Set<Integer> small,
        Set<Integer> handMade) {
    public ClusterObservation {
        nodes = nodes.stream()
                .sorted(Comparator.comparingInt(NodeSeen::ordinal))
                .toList();
        claims = Set.copyOf(claims);
        perhapsUsed = Set.copyOf(perhapsUsed);
        unbound = Set.copyOf(unbound);
        small = Set.copyOf(small);
        handMade = Set.copyOf(handMade);
    }

    /** The same, if the user had chosen to recover from this node. */
    ClusterObservation recoveringFrom(String nodeId) {
        return new ClusterObservation(
                names,
                wanted,
                deletesVolumes,
                startsFromBackup,
                specApplied,
                wasFormed,
                Optional.of(nodeId),
                identity,
                hasHeartbeatSecret,
                statefulSetReplicas,
                hasOtherClaims,
                nodes,
                claims,
                perhapsUsed,
                unbound,
                small,
                handMade);
    }

    /** The state of the leader; if two nodes claim to lead, that of the latest term. */
    Optional<RaftState> leader() {
        return nodes.stream()
                .flatMap(node -> node.state().stream())
                .filter(state -> state.role().equals("leader"))
                .max(Comparator.comparingLong(RaftState::term));
    }

    /** The configuration according to the leader, or else to the node with the longest log. */
    List<RaftState.Peer> configuration() {
        return leader().or(() -> nodes.stream()
                        .flatMap(node -> node.state().stream())
                        .filter(state -> !state.peers().isEmpty())
                        .max(Comparator.comparingLong(RaftState::lastLogTerm)
                                .thenComparingLong(RaftState::lastLogIndex)))
                .map(RaftState::peers)
                .orElse(List.of());
    }

    Optional<NodeSeen> node(int ordinal) {
        return nodes.stream().filter(node -> node.ordinal() == ordinal).findFirst();
    }

    Optional<NodeSeen> node(String nodeId) {
        return nodes.stream().filter(node -> node.nodeId().equals(nodeId)).findFirst();
    }

    boolean votes(NodeSeen node) {
        return configuration().stream().anyMatch(peer -> node.isPeer(peer.peerId()));
    }

    int readyVoters() {
        return (int) nodes.stream().filter(node -> node.ready() && votes(node)).count();
    }

    /** How many peers of the configuration are active. */
    long takingPart() {
        return nodes.stream().filter(node -> votes(node) && node.takesPart()).count();
    }

    boolean hasMajority() {
        int peers = configuration().size();
        return peers > 0 && takingPart() >= peers / 2 + 1;
    }

    /** The ordinals in the configuration, in order. */
    TreeSet<Integer> votingOrdinals() {
        return configuration().stream()
                .map(peer -> ClusterNames.ordinal(ClusterNames.nodeId(peer.peerId())))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Peers whose volumes are lost, and whose nodes are back as new peers. */
    List<RaftState.Peer> wipedPeers() {
        return configuration().stream()
                .filter(peer -> node(ClusterNames.nodeId(peer.peerId()))
                        .flatMap(NodeSeen::state)
                        .filter(state -> !state.peerId().equals(peer.peerId()))
                        .isPresent())
                .toList();
    }
}
