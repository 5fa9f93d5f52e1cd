package io.groupmembership.node.raft;

import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.node.raft.progress.OldPeerException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/**
 * Asks the nodes of the configuration which format levels they accept. Answers are not cached: a restart changes them.
 */
record PeerFormatQuery(RaftServer.Division division, LogPositionClient positions) {
    /** Implements {@code Replica#queryFormatSupport}. */
    Map<String, CompletableFuture<Optional<FormatSupport>>> queryAll(Duration timeout) {
        Map<String, CompletableFuture<Optional<FormatSupport>>> answers = new TreeMap<>();
        for (RaftPeer peer : division.getRaftConf().getAllPeers()) {
            answers.put(RaftPeers.nodeId(peer.getId()), query(peer, timeout));
        }
        return answers;
    }

    CompletableFuture<Optional<FormatSupport>> query(RaftPeer peer, Duration timeout) {
        if (peer.getId().equals(division.getId())) {
            return CompletableFuture.completedFuture(Optional.of(MembershipStateMachine.formatSupportOf(division)));
        }
        return positions
                .request(peer, timeout)
                .thenApply(LogPosition::formats)
                .thenApply(Optional::of)
                .exceptionally(OldPeerException::formatsOf);
    }
}
