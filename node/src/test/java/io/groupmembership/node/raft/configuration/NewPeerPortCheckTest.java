package io.groupmembership.node.raft.configuration;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.node.raft.replica.UnavailableException;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class NewPeerPortCheckTest {
    @Test
    void thePortThatDoesNotAnswerIsNamed() throws IOException {
        try (ServerSocket listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String peerId = "node-2." + UUID.randomUUID();
            String open = "127.0.0.1:" + listening.getLocalPort();
            String closed = "127.0.0.1:" + FreePorts.next();

            NewPeerPortCheck.await("node-1", new RaftState.Peer(peerId, open, open, closed), Duration.ZERO);
            for (RaftState.Peer peer : List.of(
                    new RaftState.Peer(peerId, closed, open, open), new RaftState.Peer(peerId, open, closed, open))) {
                assertThatThrownBy(() -> NewPeerPortCheck.await("node-1", peer, Duration.ZERO))
                        .isInstanceOf(UnavailableException.class)
                        .hasMessageContaining("node-1 can't connect to node-2 at " + closed);
            }
        }
    }
}
