package io.groupmembership.node.raft.configuration;

import io.groupmembership.node.raft.RaftPeers;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerAddresses;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Checks whether a change of the Raft configuration is safe to begin. Raft keeps the log consistent through any change
 * (Ongaro's dissertation, chapter 4). This check keeps the cluster available, and refuses early what Ratis would refuse
 * late, or silently get wrong.
 */
final class ConfigurationCheck {
    static final String CHANGE_IN_PROGRESS = "another change of the configuration is in progress; wait until it ends";

    private static final String SET_HOST = "set GM_HOST to the address at which the other nodes reach it";

    private ConfigurationCheck() {}

    /**
     * Returns why a change must be refused.
     *
     * @param current the configuration as the leader has it
     * @param changing whether an earlier change is still in progress
     * @param expected the peerIds that the caller believes to be the configuration, if it sent them
     * @param wanted the new configuration
     * @param healthyPeers the peerIds of {@code current} that the leader hears from and that have nearly caught up,
     *     including its own
     * @param leader the peerId of the leader
     * @return a sentence for the caller; empty if the change is safe
     */
    static Optional<String> refusal(
            List<RaftState.Peer> current,
            boolean changing,
            Optional<List<String>> expected,
            List<RaftState.Peer> wanted,
            Set<String> healthyPeers,
            String leader) {
        Set<String> currentIds = ids(current);
        Set<String> wantedIds = ids(wanted);
        if (changing) {
            return Optional.of(CHANGE_IN_PROGRESS);
        }
        if (expected.isPresent() && !isBetween(currentIds, Set.copyOf(expected.get()), wantedIds)) {
            return Optional.of("the configuration is not the expected one but " + new TreeSet<>(currentIds));
        }
        if (wanted.isEmpty() || wanted.size() > Limits.NODES) {
            return Optional.of("a configuration must have 1 to " + Limits.NODES + " peers, not " + wanted.size());
        }
        Optional<String> duplicate = findDuplicate(wanted);
        if (duplicate.isPresent()) {
            return duplicate;
        }
        for (RaftState.Peer peer : wanted) {
            if (currentIds.contains(peer.peerId()) && !current.contains(peer)) {
                return Optional.of(peer.peerId()
                        + " has another address in the current configuration. A peer's address can't be changed: remove"
                        + " the peer, and add a new one");
            }
        }
        for (RaftState.Peer peer : current) {
            if (peer.peerId().equals(leader)
                    && !wantedIds.contains(leader)
                    && wanted.stream().anyMatch(other -> other.address().equals(peer.address()))) {
                return Optional.of(leader + " leads, but another peer would get its address: move leadership first");
            }
        }
        long kept = wantedIds.stream().filter(currentIds::contains).count();
        if (kept == 0) {
            return Optional.of("at least one current peer must stay");
        }
        long added = wantedIds.size() - kept;
        // a cluster that has such a mix may still remove nodes
        Optional<String> mix = PeerAddresses.mix(wanted).filter(_ -> added > 0);
        if (mix.isPresent()) {
            return Optional.of(mix.get() + ": " + SET_HOST + ", and restart it. Of the nodes in a cluster, only a"
                    + " single one can change its address like this");
        }
        if (added > 1 && added >= (wantedIds.size() + 1) / 2) {
            return Optional.of("a change may add a single peer, or fewer than half of the peers; this one adds " + added
                    + " of " + wantedIds.size() + ": use smaller steps");
        }
        long removed = currentIds.size() - kept;
        long keptHealthy = wantedIds.stream().filter(healthyPeers::contains).count();
        if (removed > 0 && keptHealthy + added < wantedIds.size() / 2 + 1) {
            return Optional.of("of the " + wantedIds.size() + " remaining peers only " + (keptHealthy + added)
                    + " are reachable and caught up, which is no majority");
        }
        return Optional.empty();
    }

    /**
     * Whether the configuration is the expected one, or a step between that and the wanted one. So an interrupted
     * request can be sent again to continue it, and no request undoes a change that its caller did not know about.
     */
    private static boolean isBetween(Set<String> current, Set<String> expected, Set<String> wanted) {
        return current.stream().allMatch(id -> expected.contains(id) || wanted.contains(id))
                && expected.stream().filter(wanted::contains).allMatch(current::contains);
    }

    private static Set<String> ids(List<RaftState.Peer> peers) {
        return peers.stream().map(RaftState.Peer::peerId).collect(Collectors.toSet());
    }

    private static Optional<String> findDuplicate(List<RaftState.Peer> peers) {
        Set<String> seen = new HashSet<>();
        for (RaftState.Peer peer : peers) {
            String nodeId = RaftPeers.nodeId(RaftPeerId.valueOf(peer.peerId()));
            for (String name : List.of("node " + nodeId, "address " + peer.address())) {
                if (!seen.add(name)) {
                    return Optional.of("the configuration has " + name + " twice"
                            + (name.startsWith("address") ? ": for each node, " + SET_HOST : ""));
                }
            }
        }
        return Optional.empty();
    }
}
