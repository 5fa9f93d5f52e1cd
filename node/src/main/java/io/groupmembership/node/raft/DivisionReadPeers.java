package io.groupmembership.node.raft;

import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.node.raft.commit.ReadIndexRounds;
import io.groupmembership.node.raft.replica.UnavailableException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/** Gives {@link ReadIndexRounds} access to the peers of this node's Ratis division. */
record DivisionReadPeers(RaftServer.Division division, LogPositionClient positions) implements ReadIndexRounds.Peers {
    /** How long a read waits for a peer's position. After that, going through the log is faster. */
    private static final Duration READ_TIMEOUT = Duration.ofMillis(200);

    private static final Duration ELECTION_QUERY_TIMEOUT = Duration.ofSeconds(1);

    @Override
    public String self() {
        return division.getId().toString();
    }

    @Override
    public Optional<String> leader() {
        return Optional.ofNullable(division.getInfo().getLeaderId()).map(RaftPeerId::toString);
    }

    @Override
    public LogPosition position() {
        return DivisionStatus.position(division);
    }

    @Override
    public CompletableFuture<LogPosition> requestPosition(String peerId) {
        return requestPosition(peerId, READ_TIMEOUT);
    }

    /** Asks whether a majority of the voters, including this node, know no leader. */
    CompletableFuture<Boolean> areElecting() {
        LogPosition own = position();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        AtomicInteger electing = new AtomicInteger(1);
        for (String voter : own.voters()) {
            if (own.isElecting() && own.voters().contains(self()) && !voter.equals(self())) {
                var _ = requestPosition(voter, ELECTION_QUERY_TIMEOUT).thenAccept(other -> {
                    if (other.isElecting()
                            && electing.incrementAndGet() > own.voters().size() / 2) {
                        result.complete(true);
                    }
                });
            }
        }
        return result.completeOnTimeout(false, ELECTION_QUERY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<LogPosition> requestPosition(String peerId, Duration timeout) {
        RaftPeer peer = division.getRaftConf().getPeer(RaftPeerId.valueOf(peerId));
        if (peer == null) {
            return CompletableFuture.failedFuture(new UnavailableException(peerId + " is not a peer now", false));
        }
        return positions.request(peer, timeout);
    }
}
