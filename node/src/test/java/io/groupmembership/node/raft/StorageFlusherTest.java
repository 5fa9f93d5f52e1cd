package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Ratis leaves to the node: what it does if it can't start or go on. */
@Tag("slow")
class StorageFlusherTest {
    @TempDir
    private Path directory;

    @Test
    void aNodeThatCanNotWriteDownAConfigurationEnds() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            RaftNode leader = cluster.node(cluster.leader());
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> leader.knownFollowers().size() == 2);
            List<RaftState.Peer> three = leader.status().state().peers();
            List<RaftState.Peer> followers =
                    three.stream().filter(peer -> !peer.equals(leader.self())).toList();
            String nodeId = PeerId.nodeId(followers.getFirst().peerId());
            Path storage = cluster.node(nodeId)
                    .division()
                    .orElseThrow()
                    .getRaftStorage()
                    .getStorageDir()
                    .getCurrentDir()
                    .toPath();
            // something lies where Ratis writes the next version of the file
            Files.createDirectory(storage.resolve("raft-meta.conf.tmp"));

            CompletableFuture<RaftState> _ = TestCluster.administrator(leader)
                    .changeConfiguration(Optional.empty(), List.of(leader.self(), followers.getFirst()));

            await("the node exits")
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> cluster.exits().stream()
                            .anyMatch(end -> end.startsWith(nodeId + ": the Raft division closed")));
        }
    }

    /** Ratis would call System.exit, which never returns while Quarkus starts. */
    @Test
    void aPortThatIsTakenEndsTheNodeAndIsNamed() throws Exception {
        // one of three: the half-started server can't be stopped, and must not elect itself and write to the directory
        try (TestCluster cluster = new TestCluster(directory, 3);
                ServerSocket other =
                        new ServerSocket(cluster.member("node-1").clientPort(), 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> cluster.start("node-1"))
                    .hasMessageContaining("ended with 3: clientPort " + other.getLocalPort() + " can't be used");
            assertThat(cluster.exits()).hasSize(1);

            // no process ends here, so the server would ask for votes and log errors during all later tests
            await().atMost(TestCluster.TIMEOUT)
                    .during(Duration.ofMillis(500))
                    .until(() -> !cluster.interrupt("node-1", "FollowerState|LeaderElection"));
        }
    }
}
