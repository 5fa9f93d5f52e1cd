package io.groupmembership.node.raft;

import io.groupmembership.node.raft.budget.Budget;
import io.groupmembership.node.raft.budget.Capacity;
import io.groupmembership.node.raft.ratis.FirstContact;
import io.groupmembership.node.raft.ratis.PeerRpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Tells the budget how much each node can hold. Nodes of fcad2efe and older don't say, and so don't count. The answers
 * also show which nodes are back after a restart.
 */
final class CapacityPoll implements Runnable {
    static final Duration PERIOD = Duration.ofSeconds(2);

    private final RaftServer.Division division;
    private final PeerQuestions questions;
    private final Path volume;
    private final Budget budget;
    private final FirstContact contact;
    private final Set<RaftPeerId> away = ConcurrentHashMap.newKeySet();

    CapacityPoll(
            RaftServer.Division division, PeerQuestions questions, Path volume, Budget budget, FirstContact contact) {
        this.division = division;
        this.questions = questions;
        this.volume = volume;
        this.budget = budget;
        this.contact = contact;
    }

    @Override
    public void run() {
        Collection<RaftPeer> peers = division.getRaftConf().getAllPeers();
        budget.nodesAre(
                peers.stream().map(peer -> PeerNames.nodeId(peer.getId())).collect(Collectors.toSet()));
        budget.reported(PeerNames.nodeId(division.getId()), Capacity.ofThisNode(volume));
        away.retainAll(peers.stream().map(RaftPeer::getId).toList());
        var _ = peers.stream()
                .filter(peer -> !peer.getId().equals(division.getId()))
                .map(this::ask)
                .reduce(CompletableFuture.completedFuture(0), (one, other) -> one.thenCombine(other, Integer::sum))
                .thenAccept(contact::answered);
        budget.measureLimits();
    }

    /** Completes with 1 if the peer has told its capacity, and otherwise with 0. */
    private CompletableFuture<Integer> ask(RaftPeer peer) {
        return questions.ask(peer, PERIOD).handle((position, failure) -> {
            if (failure != null) {
                away.add(peer.getId());
                return 0;
            }
            if (away.remove(peer.getId())) {
                reconnect(peer.getId());
            }
            position.capacity().ifPresent(capacity -> budget.reported(PeerNames.nodeId(peer.getId()), capacity));
            return position.capacity().isPresent() ? 1 : 0;
        });
    }

    /**
     * A follower does not use its connection to another follower, so that may still lead to the old address. If it became
     * the leader, it would need seconds to find that out. A leader's appenders look after their own connections.
     */
    private void reconnect(RaftPeerId peer) {
        if (division.getInfo().isFollower() && division.getRaftServer().getServerRpc() instanceof PeerRpc rpc) {
            rpc.reconnect(peer);
        }
    }
}
