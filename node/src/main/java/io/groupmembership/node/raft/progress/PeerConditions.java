package io.groupmembership.node.raft.progress;

import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.membership.peers.LogPosition.Condition;
import io.groupmembership.node.raft.ratis.ClientReconnector;
import io.groupmembership.node.raft.ratis.ElectionTimeout;
import io.groupmembership.node.raft.ratis.PatchedServerRpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/** Reports this node's condition to its leader, and collects those of its followers for {@link BlockedLeaderDetector}. */
public final class PeerConditions {
    private final RaftServer.Division division;
    private final BiFunction<RaftPeer, Duration, CompletableFuture<LogPosition>> positions;
    private final Consumer<RaftPeer> padding;
    private final ClientReconnector reconnector;
    private final Map<String, Condition> arrived = new ConcurrentHashMap<>();
    private BlockedLeaderDetector detector = new BlockedLeaderDetector();
    private long term = -1;
    private long nextPollNanos = System.nanoTime();
    private volatile long steppedDownUntilNanos = System.nanoTime();

    /**
     * @param positions asks a peer for its position, with a timeout
     * @param padding sends large packets on the connection for that question
     */
    public PeerConditions(
            RaftServer.Division division,
            BiFunction<RaftPeer, Duration, CompletableFuture<LogPosition>> positions,
            Consumer<RaftPeer> padding,
            ClientReconnector reconnector) {
        this.division = division;
        this.positions = positions;
        this.padding = padding;
        this.reconnector = reconnector;
    }

    /** Returns the condition of this node. Thread-safe. */
    public Condition own(boolean isFitToLead) {
        if (steppedDownUntilNanos - System.nanoTime() > 0) {
            return Condition.STEPPED_DOWN;
        }
        RaftPeerId leader = division.getInfo().getLeaderId();
        if (leader == null
                || !isFitToLead
                || !hasFlushedLog()
                || ElectionTimeout.factor(division) > 1
                || isReceiving()) {
            return Condition.BUSY;
        }
        return reconnector.isUnanswered(leader) ? Condition.UNANSWERED : Condition.IDLE;
    }

    private boolean hasFlushedLog() {
        RaftLog log = division.getRaftLog();
        try {
            return log.getFlushIndex() >= log.getNextIndex() - 1;
        } catch (IllegalStateException _) {
            return false; // the log is closed, but reads still ask while this node stops
        }
    }

    private boolean isReceiving() {
        return ((PatchedServerRpc) division.getRaftServer().getServerRpc()).isReceiving();
    }

    /** Returns why this node, which leads, should step down. Only the watchdog's thread calls this. */
    Optional<String> check(StallDetector stalls, long nowNanos) {
        if (term != division.getInfo().getCurrentTerm()) {
            term = division.getInfo().getCurrentTerm();
            detector = new BlockedLeaderDetector();
            arrived.clear();
        }
        Map<String, RaftPeer> voters = division.getRaftConf().getCurrentPeers().stream()
                .collect(Collectors.toMap(peer -> peer.getId().toString(), peer -> peer));
        List<String> answering = division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs()
                        < division.properties().maxRpcTimeoutMs())
                .map(follower -> follower.getId().getId().toStringUtf8())
                .filter(voters::containsKey)
                .distinct()
                .toList();
        if (nowNanos - nextPollNanos >= 0) {
            nextPollNanos = nowNanos + BlockedLeaderDetector.POLL_INTERVAL.toNanos();
            answering.stream().map(voters::get).forEach(this::poll);
        }
        for (String follower : List.copyOf(arrived.keySet())) {
            detector.onReport(follower, Objects.requireNonNull(arrived.remove(follower)));
        }
        Optional<String> reason = detector.check(
                stalls.stepNanos(),
                stalls.stalledNanos(Subsystem.MAJORITY),
                answering,
                voters.size(),
                ElectionTimeout.factor(division));
        reason.ifPresent(_ -> steppedDownUntilNanos = nowNanos + BlockedLeaderDetector.STEPPED_DOWN_TIME.toNanos());
        return reason;
    }

    private void poll(RaftPeer peer) {
        if (detector.needsPadding()) {
            padding.accept(peer);
        }
        var _ = positions
                .apply(peer, BlockedLeaderDetector.POLL_INTERVAL.multipliedBy(2))
                .whenComplete((position, failure) -> {
                    if (failure == null) {
                        // a follower gets no answer either while its large write is still arriving
                        boolean isUploading = position.condition() == Condition.UNANSWERED && isReceiving();
                        arrived.put(peer.getId().toString(), isUploading ? Condition.IDLE : position.condition());
                    } else if (OldPeerException.formatsOf(failure).isPresent()) {
                        arrived.put(peer.getId().toString(), Condition.BUSY);
                    }
                });
    }
}
