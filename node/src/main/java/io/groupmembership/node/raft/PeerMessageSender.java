package io.groupmembership.node.raft;

import io.groupmembership.membership.format.PeerMessageCodec;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.node.raft.commit.BatchSender;
import io.groupmembership.node.raft.ratis.ClientReconnector;
import io.groupmembership.node.raft.ratis.ElectionTimeout;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages to other nodes outside the log, over Ratis's own connections. A message is sent as a stale read, which
 * any server passes to its state machine, whether it leads or not. Messages arrive at most once, in no particular
 * order. If {@value #MAX_IN_FLIGHT} are in flight to a node, further ones are dropped.
 */
final class PeerMessageSender {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMessageSender.class);
    private static final int MAX_IN_FLIGHT = 64;
    private static final long ATTEMPT_TIMEOUT_MILLIS = 1_000;

    private final RaftServer.Division division;
    private final RaftClient client;
    private final ClientReconnector reconnector;
    private final Consumer<PeerMessage> localReceiver;
    private final ClientId clientId = ClientId.randomId();
    private final Map<RaftPeerId, AtomicInteger> inFlight = new ConcurrentHashMap<>();

    /** @param localReceiver receives this node's messages to itself */
    PeerMessageSender(
            RaftServer.Division division,
            RaftClient client,
            ClientReconnector reconnector,
            Consumer<PeerMessage> localReceiver) {
        this.reconnector = reconnector;
        this.division = division;
        this.client = client;
        this.localReceiver = localReceiver;
    }

    static PeerMessage decode(Message message) throws IOException {
        try {
            return PeerMessageCodec.decode(message.getContent().toByteArray());
        } catch (CorruptDataException e) {
            throw new IOException("not a message between nodes: " + e.getMessage(), e);
        }
    }

    void sendToLeader(PeerMessage message) {
        RaftPeerId leader = division.getInfo().getLeaderId();
        if (leader != null) {
            sendTo(leader::equals, message);
        }
    }

    void sendToOthers(PeerMessage message) {
        sendTo(peer -> !peer.equals(division.getId()), message);
    }

    void sendTo(String nodeId, PeerMessage message) {
        sendTo(peer -> RaftPeers.nodeId(peer).equals(nodeId), message);
    }

    private void sendTo(Predicate<RaftPeerId> recipients, PeerMessage message) {
        Message bytes = Message.valueOf(ByteString.copyFrom(PeerMessageCodec.encode(message)));
        division.getRaftConf().getAllPeers().stream()
                .map(peer -> peer.getId())
                .filter(recipients)
                .forEach(peer -> {
                    if (peer.equals(division.getId())) {
                        localReceiver.accept(message);
                    } else {
                        // a report renews this node's lease, so other messages must not crowd it out
                        send(
                                peer,
                                bytes,
                                message instanceof PeerMessage.NodeReport ? 2 * MAX_IN_FLIGHT : MAX_IN_FLIGHT);
                    }
                });
    }

    private void send(RaftPeerId peer, Message message, int maxInFlight) {
        AtomicInteger count = inFlight.computeIfAbsent(peer, it -> new AtomicInteger());
        if (count.incrementAndGet() > maxInFlight) {
            count.decrementAndGet();
            return;
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(peer)
                .setGroupId(division.getGroup().getGroupId())
                .setCallId(CallId.getAndIncrement())
                .setMessage(message)
                .setType(RaftClientRequest.staleReadRequestType(0))
                .build();
        long sentNanos = System.nanoTime();
        CompletableFuture<RaftClientReply> sent;
        try {
            client.getClientRpc()
                    .addRaftPeers(List.copyOf(division.getRaftConf().getAllPeers()));
            sent = client.getClientRpc().sendRequestAsyncUnordered(request);
        } catch (RuntimeException e) {
            sent = CompletableFuture.failedFuture(e);
        }
        var _ = sent.thenRun(() -> reconnector.onReply(peer));
        var _ = sent.copy()
                .orTimeout(ATTEMPT_TIMEOUT_MILLIS * ElectionTimeout.factor(division), TimeUnit.MILLISECONDS)
                .whenComplete((reply, failure) -> {
                    count.decrementAndGet();
                    if (failure != null) {
                        LOG.debug("a message did not reach {}", peer, failure);
                        reconnector.onFailure(peer, sentNanos, BatchSender.causeOf(failure));
                    } else if (!reply.isSuccess()) {
                        LOG.debug("{} refused a message", peer, reply.getException());
                    }
                });
    }
}
