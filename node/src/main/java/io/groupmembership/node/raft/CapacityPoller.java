package io.groupmembership.node.raft;

import io.groupmembership.node.dns.RememberingResolver;
import io.groupmembership.node.raft.budget.NodeCapacity;
import io.groupmembership.node.raft.budget.StateBudget;
import io.groupmembership.node.raft.progress.OldPeerException;
import io.groupmembership.node.raft.ratis.InboundReachability;
import io.groupmembership.node.raft.ratis.PatchedServerRpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically asks every node how much state it can hold, and passes the answers to the {@link StateBudget}. The
 * answers also show which nodes are back after a restart, and which run an old release. It keeps the remembered addresses of the nodes up to date too.
 */
final class CapacityPoller implements Runnable {
    static final Duration PERIOD = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(CapacityPoller.class);

    private final RaftServer.Division division;
    private final LogPositionClient positions;
    private final Path volume;
    private final StateBudget budget;
    private final InboundReachability reachability;
    private final Set<RaftPeerId> unreachable = ConcurrentHashMap.newKeySet();
    private final Set<String> oldNodes = new ConcurrentSkipListSet<>();
    private List<String> hosts = List.of();

    CapacityPoller(
            RaftServer.Division division,
            LogPositionClient positions,
            Path volume,
            StateBudget budget,
            InboundReachability reachability) {
        this.division = division;
        this.positions = positions;
        this.volume = volume;
        this.budget = budget;
        this.reachability = reachability;
    }

    @Override
    public void run() {
        Collection<RaftPeer> peers = division.getRaftConf().getAllPeers();
        rememberAddresses(peers);
        Set<String> nodeIds =
                peers.stream().map(peer -> RaftPeers.nodeId(peer.getId())).collect(Collectors.toSet());
        budget.setNodes(nodeIds);
        oldNodes.retainAll(nodeIds);
        budget.setCapacity(RaftPeers.nodeId(division.getId()), NodeCapacity.ofThisNode(volume));
        unreachable.retainAll(peers.stream().map(RaftPeer::getId).toList());
        var _ = peers.stream()
                .filter(peer -> !peer.getId().equals(division.getId()))
                .map(this::poll)
                .reduce(CompletableFuture.completedFuture(0), (one, other) -> one.thenCombine(other, Integer::sum))
                .thenAccept(reachability::setRespondingPeers);
        budget.measureLimits();
    }

    /** Names the nodes whose last answer came from an old release. Such a node may keep exiting, so silence clears nothing. */
    Optional<String> warning() {
        return Optional.of(String.join(", ", oldNodes))
                .filter(names -> !names.isEmpty())
                .map(names -> "the release of " + names
                        + " is 0.5.0 or earlier, which lacks guarantees of this one: upgrade every node");
    }

    private void rememberAddresses(Collection<RaftPeer> peers) {
        List<String> current = peers.stream()
                .flatMap(peer -> Stream.of(peer.getAddress(), peer.getClientAddress()))
                .map(address -> address.substring(0, address.lastIndexOf(':')))
                .toList();
        hosts.stream().filter(host -> !current.contains(host)).forEach(RememberingResolver::forget);
        hosts = current;
        hosts.forEach(RememberingResolver::remember);
    }

    /** Completes with 1 if the peer has reported its capacity, and otherwise with 0. */
    private CompletableFuture<Integer> poll(RaftPeer peer) {
        return positions.request(peer, PERIOD).handle((position, failure) -> {
            String nodeId = RaftPeers.nodeId(peer.getId());
            if (failure != null) {
                if (OldPeerException.formatsOf(failure).isPresent() && oldNodes.add(nodeId)) {
                    warning().ifPresent(LOG::warn);
                }
                unreachable.add(peer.getId());
                return 0;
            }
            if (unreachable.remove(peer.getId())) {
                reconnect(peer.getId());
            }
            oldNodes.remove(nodeId);
            budget.setCapacity(nodeId, position.capacity());
            return 1;
        });
    }

    /**
     * Replaces a follower's connection to a peer that has come back. Followers don't use their connections to each
     * other, so one may still lead to the old address. If this node became the leader, it would need seconds to find
     * that out. A leader's appenders look after their own connections.
     */
    private void reconnect(RaftPeerId peer) {
        if (division.getInfo().isFollower()
                && division.getRaftServer().getServerRpc() instanceof PatchedServerRpc rpc) {
            rpc.reconnect(peer);
        }
    }
}
