package io.groupmembership.node.raft;

import io.groupmembership.membership.FormatSupport;
import io.groupmembership.node.raft.budget.StateBudget;
import io.groupmembership.protocol.api.RaftState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/**
 * Asks a peer that is not in the configuration yet for its format levels and its capacity.
 *
 * @param executor measures the state, which must not happen on a network thread
 */
public record NewPeerQuery(
        RaftServer.Division division, LogPositionClient positions, StateBudget budget, Executor executor) {
    /** Completes with the format levels that the peer accepts, or empty if it does not answer in time. */
    public CompletableFuture<Optional<FormatSupport>> formatSupport(RaftState.Peer peer, Duration timeout) {
        return new PeerFormatQuery(division, positions).query(RaftPeers.peer(peer), timeout);
    }

    /** Completes with the reason why the peer can't hold the state, or empty if it can or does not answer. */
    public CompletableFuture<Optional<String>> capacityRefusal(RaftState.Peer peer, Duration timeout) {
        RaftPeer target = RaftPeers.peer(peer);
        return positions
                .request(target, timeout)
                .thenApply(position -> Optional.of(position.capacity()))
                .exceptionally(_ -> Optional.empty())
                .thenApplyAsync(
                        capacity -> capacity.flatMap(size -> budget.refusalOf(RaftPeers.nodeId(target.getId()), size)),
                        executor);
    }
}
