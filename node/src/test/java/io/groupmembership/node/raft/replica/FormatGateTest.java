package io.groupmembership.node.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.TestCluster;
import io.groupmembership.protocol.HeartbeatMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the format level of real nodes rises. */
@Tag("slow")
class FormatGateTest {
    private static final GroupKey GROUP = new GroupKey("default", "payments");

    @TempDir
    Path directory;

    private static Result submit(RaftNode node, Command command) throws Exception {
        return node.submit(new CommandRequest(Optional.empty(), command)).get(20, TimeUnit.SECONDS);
    }

    private static MemberSpec agent(long instance) {
        return MemberSpec.of(
                "a",
                "127.0.0.1:7000",
                HeartbeatMode.UDP,
                "127.0.0.1:7000",
                Optional.of(new UUID(1, instance)),
                Map.of());
    }

    private static Command join(MemberSpec spec) {
        return new Command.Join(GROUP, List.of(new Command.Joiner(spec, OptionalLong.empty())));
    }

    private static long joinA(RaftNode node) throws Exception {
        return ((Result.Joined)
                        ((Result.Joins) submit(node, join(agent(1)))).results().getFirst())
                .incarnation();
    }

    /** Needs format level 9. */
    private static Command checkedJoin(long instance) {
        return join(agent(instance).standingBy().withStandbyCheck());
    }

    private static FormatLevel level(RaftNode node) throws Exception {
        node.barrier().get(20, TimeUnit.SECONDS);
        return node.read(MembershipState::level);
    }

    /** A node that has just started may count as silent for a moment. */
    private static void awaitJoined(RaftNode node, Command command) {
        Awaitility.await()
                .atMost(TestCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> submit(node, command) instanceof Result.Joins);
    }

    @Test
    void requestsThatAreRefusedOrChangeNothingLeaveTheLevelAlone() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).foundAtFloor().startAll()) {
            long a = joinA(cluster.node(cluster.leader()));
            RaftNode node = cluster.node(cluster.follower());

            assertThat(submit(node, checkedJoin(2)))
                    .isEqualTo(new Result.Joins(List.of(new Result.Refused(Result.Refusal.OTHER_INSTANCE, a))));
            assertThat(level(node)).isEqualTo(FormatLevel.LEVEL_8);

            submit(node, new Command.Leave(GROUP, "a", OptionalLong.of(a)));
            awaitJoined(node, checkedJoin(2));
            assertThat(level(node)).isEqualTo(FormatLevel.LEVEL_9);
        }
    }

    @Test
    void oneNodeHoldsTheClusterUntilItRestartsWithoutTheSetting() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).foundAtFloor()) {
            RaftNode node = cluster.start("node-1");
            cluster.start("node-2");
            RaftNode held = cluster.start("node-3", OptionalInt.of(2));
            cluster.leader();
            Command checked = checkedJoin(1);
            Awaitility.await().atMost(TestCluster.TIMEOUT).until(() -> node.isReady() && held.isReady());

            for (RaftNode asked : List.of(node, held)) {
                assertThatThrownBy(() -> submit(asked, checked))
                        .hasCauseInstanceOf(FormatLevelException.class)
                        .hasMessageContainingAll(
                                "needs format level 9", "node-3 holds the cluster at level 8", "gm.max-format-level");
            }

            cluster.stop("node-3");
            cluster.leader();
            assertThatThrownBy(() -> submit(node, checked)).hasMessageContaining("node-3 does not answer");
            assertThat(level(node)).isEqualTo(FormatLevel.LEVEL_8);

            cluster.start("node-3");
            awaitJoined(node, checked);
            assertThat(level(node)).isEqualTo(FormatLevel.LEVEL_9);
        }
    }

    @Test
    void aHoldBelowTheLevelNeitherLowersItNorStopsTheNode() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).foundAtFloor().startAll()) {
            RaftNode before = cluster.node(cluster.leader());
            submit(before, checkedJoin(1));
            cluster.stop("node-1");

            RaftNode held = cluster.start("node-1", OptionalInt.of(1));
            cluster.leader();

            assertThat(submit(held, checkedJoin(1))).isInstanceOf(Result.Joins.class);
            assertThat(level(held)).isEqualTo(FormatLevel.LEVEL_9);
            assertThat(cluster.exits()).isEmpty();
        }
    }
}
