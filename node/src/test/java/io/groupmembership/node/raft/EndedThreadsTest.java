package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ratis ends these threads without a replacement if they are interrupted, as it does after other failures. */
@Tag("slow")
class EndedThreadsTest {
    @ParameterizedTest
    @CsvSource({
        "3, FollowerState, starts Raft elections",
        "1, LeaderElection, asks for Raft votes",
        "3, SegmentedRaftLogWorker, writes the Raft log"
    })
    void aNodeExitsIfAThreadThatItNeedsHasEnded(int runningNodes, String thread, String task, @TempDir Path directory)
            throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            cluster.nodeIds().stream().limit(runningNodes).forEach(cluster::start);
            String nodeId = runningNodes == 1 ? "node-1" : cluster.follower();
            String peerId = cluster.member(nodeId).peerId();
            await().during(Duration.ofSeconds(3)).until(() -> cluster.exits().isEmpty());

            await().atMost(TestCluster.TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> {
                        Thread.getAllStackTraces().keySet().stream()
                                .filter(one -> one.getName().matches(peerId + ".*-" + thread + "\\d*"))
                                .forEach(Thread::interrupt);
                        return !cluster.exits().isEmpty();
                    });

            assertThat(cluster.exits()).containsOnly(nodeId + ": the thread that " + task + " has ended");
        }
    }
}
