package io.groupmembership.node.raft;

import io.groupmembership.node.raft.ratis.FailedTransferPatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership from this node to another, which is faster than an election. */
public final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

    private static final Duration STEP_DOWN_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(1);

    private LeadershipTransfer() {}

    /**
     * Asks this node's server, the leader, to transfer leadership to the target, or only to step down if that is null.
     */
    public static CompletableFuture<RaftClientReply> transferTo(
            @Nullable RaftPeerId target, RaftServer server, RaftServer.Division division, Duration timeout)
            throws IOException {
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                ClientId.randomId(),
                division.getId(),
                division.getGroup().getGroupId(),
                CallId.getAndIncrement(),
                target,
                timeout.toMillis());
        return server.transferLeadershipAsync(request).whenComplete((_, _) -> FailedTransferPatch.onReply(division));
    }

    /** Lets the others elect a leader. Unlike a transfer, this also works during a change of the configuration. */
    static void stepDown(RaftServer server, RaftServer.Division division) {
        try {
            var _ = transferTo(null, server, division, STEP_DOWN_TIMEOUT);
        } catch (IOException e) {
            LOG.warn("this node could not step down: {}", e.toString());
        }
    }

    /** Begins a transfer to one of these nodes, if this node leads. The choice is random, because one may refuse. */
    static void transferToOneOf(List<String> nodeIds, RaftServer server, RaftServer.Division division) {
        if (!division.getInfo().isLeader()) {
            return;
        }
        String nodeId = nodeIds.get(ThreadLocalRandom.current().nextInt(nodeIds.size()));
        Optional<RaftPeerId> target = division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(peer -> RaftPeers.nodeId(peer).equals(nodeId))
                .findFirst();
        try {
            if (target.isPresent()) {
                var _ = transferTo(target.get(), server, division, HANDOVER_TIMEOUT);
            }
        } catch (IOException e) {
            LOG.info("leadership was not handed over: {}", e.toString());
        }
    }

    /** Transfers leadership to the follower that replied last, if there is one. Gives up after the timeout. */
    static void transferToAnyFollower(RaftServer server, RaftServer.Division division, Duration timeout) {
        Optional<RaftPeerId> target = DivisionStatus.followers(DivisionStatus.roleInfo(division))
                .filter(follower -> follower.getLastRpcElapsedTimeMs() < timeout.toMillis())
                .min(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
                .map(follower -> RaftPeerId.valueOf(follower.getId().getId()));
        if (target.isEmpty()) {
            return;
        }
        try {
            RaftClientReply reply = transferTo(target.get(), server, division, timeout)
                    .get(timeout.toMillis() + 200, TimeUnit.MILLISECONDS);
            LOG.debug("leadership was handed to {}: {}", target.get(), reply);
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOG.info("leadership was not handed over: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
