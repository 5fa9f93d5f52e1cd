package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ratis ends these threads without a replacement if they are interrupted, as it does after other failures. */
@Tag("slow")
class EndedThreadsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"FollowerState, starts Raft elections", "SegmentedRaftLogWorker, writes the Raft log"})
    void aFollowerExitsIfAThreadThatItNeedsHasEnded(String thread, String task) throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            assertExitsAfterInterrupt(cluster, cluster.follower(), thread, task);
        }
    }

    /** The other node is silent. If it refused connections, each election would end too soon to be interrupted. */
    @Test
    void aCandidateExitsIfItsElectionThreadHasEnded() throws IOException {
        try (TestCluster cluster = new TestCluster(directory, 2);
                ServerSocket _ =
                        new ServerSocket(cluster.member("node-2").peerPort(), 50, InetAddress.getLoopbackAddress())) {
            cluster.start("node-1");
            assertExitsAfterInterrupt(cluster, "node-1", "LeaderElection", "asks for Raft votes");
        }
    }

    private static void assertExitsAfterInterrupt(TestCluster cluster, String nodeId, String thread, String task) {
        await().during(Duration.ofSeconds(3)).until(() -> cluster.exits().isEmpty());

        await().atMost(TestCluster.TIMEOUT).until(() -> {
            cluster.interrupt(nodeId, thread);
            return !cluster.exits().isEmpty();
        });

        assertThat(cluster.exits()).containsOnly(nodeId + ": the thread that " + task + " has ended");
    }
}
