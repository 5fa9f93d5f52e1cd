package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.wire.CorruptDataException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A message may be lost, as when the leader has just changed, so each is told until it is heard. */
@Tag("slow")
class PeerMessageSenderTest {
    private final Map<String, ConcurrentLinkedQueue<PeerMessage>> heard = new LinkedHashMap<>();
    private TestCluster cluster;

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory, 3, Duration.ofSeconds(1)).startAll();
        for (String nodeId : cluster.nodeIds()) {
            ConcurrentLinkedQueue<PeerMessage> messages = new ConcurrentLinkedQueue<>();
            heard.put(nodeId, messages);
            cluster.node(nodeId).mailbox().setReceiver(messages::add);
        }
        cluster.leader();
    }

    @AfterEach
    void end() {
        cluster.close();
    }

    private static PeerMessage findingOf(String nodeId, long incarnation) {
        return new PeerMessage.ProbeResults(nodeId, List.of(new PeerMessage.ProbeResult(incarnation, 1, true)));
    }

    private List<PeerMessage> heardBy(String nodeId) {
        ConcurrentLinkedQueue<PeerMessage> messages = heard.get(nodeId);
        return messages == null ? List.of() : List.copyOf(messages);
    }

    private void sendUntilReceived(Runnable send, String by, PeerMessage message) {
        await().atMost(TestCluster.TIMEOUT).until(() -> {
            send.run();
            return heardBy(by).contains(message);
        });
    }

    @Test
    void aNodeThatHasStoppedDropsItsMessagesWithoutAnError() {
        String nodeId = cluster.leader();
        PeerMailbox mailbox = cluster.node(nodeId).mailbox();
        cluster.stop(nodeId);

        try (LogLines log = LogLines.of("org.apache.ratis.grpc.client.GrpcClientRpc")) {
            mailbox.sendToOthers(findingOf(nodeId, 1));

            assertThat(log.all()).isEmpty();
        }
    }

    @Test
    void aMessageToTheLeaderReachesItFromAnyNode() {
        for (String sender : cluster.nodeIds()) {
            PeerMessage message = findingOf(sender, 1);
            await().atMost(TestCluster.TIMEOUT).until(() -> {
                cluster.node(sender).mailbox().sendToLeader(message);
                return heardBy(cluster.leader()).contains(message);
            });
        }
    }

    @Test
    void aBroadcastReachesEveryNodeButTheSender() {
        PeerMessage message = findingOf("node-1", 1);
        Runnable send = () -> cluster.node("node-1").mailbox().sendToOthers(message);

        sendUntilReceived(send, "node-2", message);
        sendUntilReceived(send, "node-3", message);

        assertThat(heardBy("node-1")).isEmpty();
    }

    @Test
    void aMessageToOneNodeReachesOnlyThatNode() {
        PeerMessage message = findingOf("node-2", 1);

        sendUntilReceived(() -> cluster.node("node-2").mailbox().sendTo("node-3", message), "node-3", message);

        assertThat(heardBy("node-1")).isEmpty();
        assertThat(heardBy("node-2")).isEmpty();
    }

    @Test
    void aNodeHearsAtOnceWhatItTellsItself() {
        PeerMessage message = findingOf("node-1", 1);

        cluster.node("node-1").mailbox().sendTo("node-1", message);

        assertThat(heardBy("node-1")).containsExactly(message);
        cluster.node("node-1").mailbox().sendTo("node-9", message);
        assertThat(heardBy("node-1")).hasSize(1);
    }

    @Test
    void aStoppedNodeDoesNotKeepABroadcastFromTheOthers() {
        cluster.stop(cluster.follower());
        List<String> left = cluster.nodeIds().stream().filter(this::runs).toList();
        RaftNode sender = cluster.node(left.getFirst());

        for (int i = 0; i < 200; i++) {
            PeerMessage message = findingOf(left.getFirst(), i);
            sender.mailbox().sendToOthers(message);
        }

        PeerMessage last = findingOf(left.getFirst(), 1_000);
        sendUntilReceived(() -> sender.mailbox().sendToOthers(last), left.getLast(), last);
    }

    private boolean runs(String nodeId) {
        try {
            return cluster.node(nodeId).server().isPresent();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Test
    void garbageIsRefusedAndHeardByNobody() throws Exception {
        assertThatThrownBy(() -> PeerMessageSender.decode(Message.valueOf("garbage")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not a message between nodes");

        RaftNode node = cluster.node("node-1");
        RaftServer server = node.server().orElseThrow();
        RaftClientRequest garbage = RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(server.getId())
                .setGroupId(node.division().orElseThrow().getGroup().getGroupId())
                .setCallId(CallId.getAndIncrement())
                .setMessage(Message.valueOf("garbage"))
                .setType(RaftClientRequest.staleReadRequestType(0))
                .build();
        assertThatThrownBy(() ->
                        server.submitClientRequestAsync(garbage).get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .hasRootCauseInstanceOf(CorruptDataException.class);
        assertThat(heardBy("node-1")).isEmpty();
        // and the node goes on
        PeerMessage message = findingOf("node-2", 1);
        sendUntilReceived(() -> cluster.node("node-2").mailbox().sendTo("node-1", message), "node-1", message);
    }
}
