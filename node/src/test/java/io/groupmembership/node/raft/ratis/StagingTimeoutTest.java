package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.TestCluster;
import io.groupmembership.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change whose new peer has died must end, or it blocks all later ones. The timeout is a minute. */
@Tag("long")
class StagingTimeoutTest {
    @Test
    void aBusyLeaderGivesUpANewPeerThatNeverAnswers(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            RaftNode leader = cluster.node(cluster.leader());
            RaftServer.Division division = leader.division().orElseThrow();
            List<RaftPeer> peers = new ArrayList<>(division.getRaftConf().getCurrentPeers());
            peers.add(RaftPeer.newBuilder()
                    .setId("dead." + UUID.randomUUID())
                    .setAddress("127.0.0.1:" + FreePorts.row(1))
                    .build());

            CompletableFuture<RaftClientReply> change = division.getRaftServer()
                    .setConfigurationAsync(new SetConfigurationRequest(
                            ClientId.randomId(),
                            division.getId(),
                            division.getGroup().getGroupId(),
                            1,
                            peers));

            Command write =
                    new Command.NodeUp("busy", "http://h:1", "h:1", NodeRecord.hashKey("busy", "http://h:1", "demo"));
            Awaitility.await("the end of the change")
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> {
                        leader.submit(new CommandRequest(Optional.empty(), write))
                                .join();
                        return change.isDone();
                    });
            assertThatThrownBy(change::join).hasMessageContaining("NOPROGRESS");
        }
    }
}
