package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.state.MembershipState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The format level at which a cluster of real nodes begins. */
@Tag("slow")
class InitialFormatLevelTest {
    @TempDir
    Path directory;

    @Test
    void aNewClusterHasAllFeaturesWhileANodeIsDown() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            awaitFounded(cluster);
            cluster.stop(cluster.follower());

            Command shards = new Command.PutShards(new GroupKey("default", "jobs"), 4);
            await().atMost(TestCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(
                                    cluster.node(cluster.leader()).submit(new CommandRequest(Optional.empty(), shards)))
                            .succeedsWithin(TestCluster.TIMEOUT));
            assertThat(level(cluster)).isEqualTo(FormatLevel.LATEST);
        }
    }

    @Test
    void oneFounderHoldsTheLevelAndLiftingItsHoldRaisesNothing() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2)) {
            cluster.start("node-1");
            cluster.start("node-2", OptionalInt.of(3));
            awaitFounded(cluster);
            assertThat(level(cluster)).isEqualTo(FormatLevel.FLOOR);

            cluster.register();
            cluster.stopAll();
            awaitFounded(cluster.startAll());

            assertThat(level(cluster)).isEqualTo(FormatLevel.FLOOR);
        }
    }

    @Test
    void aSilentFounderOnlyDelaysTheLevelAlsoIfTheOthersRestart() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            cluster.start("node-1", OptionalInt.of(8));
            cluster.start("node-2", OptionalInt.of(8));
            cluster.register();
            assertThat(level(cluster)).isEqualTo(FormatLevel.FLOOR);

            cluster.stopAll();
            awaitFounded(cluster.startAll());

            assertThat(level(cluster)).as("what the founders allowed at first").isEqualTo(FormatLevel.FLOOR);
        }
    }

    @Test
    void aNewClusterServesWithoutOneFounderAndRisesOnceItAnswers() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            cluster.start("node-1");
            cluster.start("node-2");
            cluster.register();
            assertThat(cluster.node(cluster.leader()).servesClients()).isTrue();
            assertThat(level(cluster)).isEqualTo(FormatLevel.FLOOR);

            cluster.start("node-3");

            await().atMost(TestCluster.TIMEOUT).until(() -> level(cluster) == FormatLevel.LATEST);
        }
    }

    private void awaitFounded(TestCluster cluster) {
        for (String nodeId : cluster.nodeIds()) {
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> cluster.node(nodeId).status().ready()
                            && Files.notExists(directory.resolve(nodeId).resolve("cluster.founding")));
        }
    }

    private static FormatLevel level(TestCluster cluster) {
        RaftNode leader = cluster.node(cluster.leader());
        leader.barrier().join();
        return leader.read(MembershipState::level);
    }
}
