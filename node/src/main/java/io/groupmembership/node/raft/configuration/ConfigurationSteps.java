package io.groupmembership.node.raft.configuration;

import io.groupmembership.protocol.api.RaftState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans the steps from one Raft configuration to another, one peer at a time, so that each majority before a step
 * shares a node with each majority after it. Larger steps would need joint consensus, which Ratis 3.3.1 drops if the
 * leader changes halfway: the new leader continues with the new configuration alone, while others may still elect by
 * the old one.
 *
 * <ol>
 *   <li>Peers that are down leave. So do peers whose address a new peer has, because their volume is lost.
 *   <li>The new peers join.
 *   <li>The other peers leave, the leader last, because its process ends then.
 * </ol>
 *
 * If a majority is healthy before the first step and after the last, one is healthy after each step.
 */
final class ConfigurationSteps {
    private ConfigurationSteps() {}

    /**
     * Returns the configuration after the next step.
     *
     * @param healthyPeers the peerIds that the leader hears from and that have nearly caught up
     * @param leader the peerId of the leader
     * @return empty if the configuration is the wanted one
     */
    static Optional<List<RaftState.Peer>> next(
            List<RaftState.Peer> current, List<RaftState.Peer> wanted, Set<String> healthyPeers, String leader) {
        List<RaftState.Peer> joining =
                wanted.stream().filter(peer -> !current.contains(peer)).toList();
        Set<String> takenAddresses =
                joining.stream().map(RaftState.Peer::address).collect(Collectors.toSet());
        List<RaftState.Peer> leaving = current.stream()
                .filter(peer -> !wanted.contains(peer))
                .sorted(Comparator.comparing(peer -> peer.peerId().equals(leader)))
                .toList();
        return leaving.stream()
                .filter(peer -> !healthyPeers.contains(peer.peerId())
                        || (takenAddresses.contains(peer.address())
                                && hasMajority(without(current, peer), healthyPeers)))
                .findFirst()
                .map(peer -> without(current, peer))
                .or(() -> joining.stream().findFirst().map(peer -> with(current, peer)))
                .or(() -> leaving.stream().findFirst().map(peer -> without(current, peer)));
    }

    private static boolean hasMajority(List<RaftState.Peer> peers, Set<String> healthyPeers) {
        return peers.stream()
                        .filter(peer -> healthyPeers.contains(peer.peerId()))
                        .count()
                > peers.size() / 2;
    }

    private static List<RaftState.Peer> with(List<RaftState.Peer> current, RaftState.Peer joining) {
        List<RaftState.Peer> next = new ArrayList<>(current);
        next.add(joining);
        return List.copyOf(next);
    }

    private static List<RaftState.Peer> without(List<RaftState.Peer> current, RaftState.Peer leaving) {
        return current.stream().filter(peer -> !peer.equals(leaving)).toList();
    }
}
