package io.groupmembership.cli.nodes;

import io.groupmembership.cli.local.LocalNode;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What was observed before a step.
 *
 * @param leader the leader's state
 * @param states the states of the peers that answer, by peerId
 * @param candidate the state of the node at the admin port where the changed node runs, or will run
 * @param candidateAt that admin port, for messages
 * @param localState the node on this machine; empty if no {@code gm up} here runs the cluster
 */
record Observation(
        RaftState leader,
        Map<String, RaftState> states,
        Optional<RaftState> candidate,
        String candidateAt,
        Optional<LocalState> localState) {
    /** A follower that lacks more entries than this must fetch a snapshot, or takes long to catch up. */
    private static final long CAUGHT_UP_ENTRIES = 10_000;

    static final String UNFORMED = "unformed";

    /**
     * A node that {@code gm up} runs here, or could run.
     *
     * @param listed the saved node; empty if there is none
     * @param offer a place for it with free ports, if it is not saved yet
     * @param running whether its process runs, or {@code gm up} has not applied the last change yet
     * @param directory whether its data directory exists
     * @param volume the peerId in the directory; empty if it is lost
     */
    record LocalState(
            Optional<LocalNode> listed,
            Optional<LocalNode> offer,
            boolean running,
            boolean directory,
            Optional<String> volume) {}

    List<RaftState.Peer> peers() {
        return leader.peers();
    }

    Optional<RaftState.Peer> peer(String nodeId) {
        return peers().stream()
                .filter(peer -> PeerId.nodeId(peer.peerId()).equals(nodeId))
                .findFirst();
    }

    /** Returns whether the leader has heard from another peer, if there is one. A new leader has not. */
    boolean isSettled() {
        return peers().size() <= 1 || leader.silentPeers().size() < peers().size() - 1;
    }

    boolean answers(RaftState.Peer peer) {
        return states.containsKey(peer.peerId());
    }

    /** Whether the peer answers, the leader hears from it, and it has nearly all of the leader's log. */
    boolean isActive(RaftState.Peer peer) {
        return !leader.silentPeers().contains(peer.peerId())
                && Optional.ofNullable(states.get(peer.peerId()))
                        .filter(state -> state.leader() != null
                                && (state.role().equals("leader")
                                        || state.role().equals("follower"))
                                && leader.commitIndex() - state.lastLogIndex() < CAUGHT_UP_ENTRIES)
                        .isPresent();
    }

    /** The active peers other than this one. */
    List<RaftState.Peer> otherActivePeers(RaftState.Peer but) {
        return peers().stream()
                .filter(peer -> !peer.equals(but) && isActive(peer))
                .toList();
    }
}
