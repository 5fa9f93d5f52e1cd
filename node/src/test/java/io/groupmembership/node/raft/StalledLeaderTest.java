package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.node.raft.progress.Subsystem;
import io.groupmembership.node.raft.replica.StateListener;
import io.groupmembership.protocol.api.RaftState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real Raft servers, of which one has a stuck thread. */
@Tag("slow")
class StalledLeaderTest {
    @TempDir
    private Path directory;

    @Test
    void aLeaderWhoseStateMachineIsStuckGivesWayAndRecovers() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(directory, 3, TestCluster.SHORT_ELECTION_TIMEOUT).startAll()) {
            RaftNode stuck = cluster.node(cluster.leader());
            RaftNode other = cluster.node(cluster.follower());
            stuck.addListener(new StateListener() {
                @Override
                public void onApplied(long logIndex) {
                    released.join();
                }
            });
            try {
                awaitWrite(other);
                awaitStall(stuck, Subsystem.STATE_MACHINE);
                assertThat(stuck.status().isLeader()).isFalse();
            } finally {
                released.complete(null);
            }

            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> stuck.status().state().stall() == null);
            awaitWrite(stuck);
        }
    }

    @Test
    void aNodeWhoseLeaderLoopIsStuckGivesWayAndIsNotElectedUntilTheLoopTurns() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3, TestCluster.SHORT_ELECTION_TIMEOUT).startAll()) {
            RaftNode stuck = cluster.node(cluster.leader());
            stuck.recordLoopIteration(Subsystem.LEADER_LOOP, Duration.ZERO);
            awaitStall(stuck, Subsystem.LEADER_LOOP);
            await().atMost(TestCluster.TIMEOUT).until(() -> !stuck.status().isLeader());

            // only the stuck node has the last entry when the leader is gone, so nobody else can be elected
            String leader = cluster.leader();
            String behind = cluster.nodeIds().stream()
                    .filter(id -> !id.equals(leader) && cluster.node(id) != stuck)
                    .findFirst()
                    .orElseThrow();
            cluster.stop(behind);
            awaitWrite(stuck);
            cluster.stop(leader);
            cluster.start(behind);
            await().during(Duration.ofSeconds(3))
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> !stuck.status().isLeader());

            stuck.recordLoopIteration(Subsystem.LEADER_LOOP, Duration.ofHours(1));
            awaitWrite(stuck);
        }
    }

    private static void awaitStall(RaftNode node, Subsystem part) {
        await().atMost(TestCluster.TIMEOUT)
                .until(
                        () -> Optional.ofNullable(node.status().state().stall()).map(RaftState.Stall::part),
                        Optional.of(part.word())::equals);
    }

    private static void awaitWrite(RaftNode node) {
        Command up = new Command.NodeUp("n", "http://h:1", "h:1", NodeRecord.hashKey("n", "http://h:1", "test"));
        await().atMost(TestCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        node.submit(new CommandRequest(Optional.empty(), up)).get(10, TimeUnit.SECONDS) != null);
    }
}
