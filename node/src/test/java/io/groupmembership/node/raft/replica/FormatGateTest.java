package io.groupmembership.node.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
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

    private static Command amend(String memberId, Amendment amendment) {
        return new Command.Amend(GROUP, memberId, OptionalLong.empty(), List.of(amendment));
    }

    private static FormatLevel level(RaftNode node) throws Exception {
        node.barrier().get(20, TimeUnit.SECONDS);
        return node.read(MembershipState::level);
    }

    /** A node that has just started may count as silent for a moment. */
    private static void awaitAmended(RaftNode node, Command command) {
        Awaitility.await()
                .atMost(TestCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> submit(node, command) instanceof Result.Amended);
    }

    @Test
    void requestsThatAreRefusedOrChangeNothingLeaveTheLevelAlone() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, 3).foundAtFirstLevel().startAll()) {
            long a = joinA(cluster.node(cluster.leader()));
            RaftNode node = cluster.node(cluster.follower());

            assertThat(submit(node, amend("typo", new Amendment.Drained(true))))
                    .isEqualTo(new Result.Refused(Result.Refusal.NOT_A_MEMBER, 0));
            assertThat(submit(node, amend("a", new Amendment.Drained(false)))).isInstanceOf(Result.Amended.class);
            assertThat(submit(node, amend("a", new Amendment.GivesUp(a + 1)))).isInstanceOf(Result.Amended.class);
            assertThat(submit(node, join(agent(2).leadingWhenReady())))
                    .isEqualTo(new Result.Joins(List.of(new Result.Refused(Result.Refusal.OTHER_INSTANCE, a))));
            assertThat(level(node)).isEqualTo(FormatLevel.LEVEL_1);

            awaitAmended(node, amend("a", new Amendment.Drained(true)));
            assertThat(level(node)).isEqualTo(FormatLevel.LEVEL_2);
        }
    }

    @Test
    void oneNodeHoldsTheClusterUntilItRestartsWithoutTheSetting() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).foundAtFirstLevel()) {
            RaftNode node = cluster.start("node-1");
            cluster.start("node-2");
            RaftNode held = cluster.start("node-3", OptionalInt.of(2));
            cluster.leader();
            Command giveUp = amend("a", new Amendment.GivesUp(joinA(node)));
            awaitAmended(node, amend("a", new Amendment.Drained(true)));

            for (RaftNode asked : List.of(node, held)) {
                assertThatThrownBy(() -> submit(asked, giveUp))
                        .hasCauseInstanceOf(FormatLevelException.class)
                        .hasMessageContainingAll(
                                "needs format level 3", "node-3 holds the cluster at level 2", "gm.max-format-level");
            }

            cluster.stop("node-3");
            cluster.leader();
            assertThatThrownBy(() -> submit(node, giveUp)).hasMessageContaining("node-3 does not answer");
            assertThat(level(node)).isEqualTo(FormatLevel.LEVEL_2);

            cluster.start("node-3");
            awaitAmended(node, giveUp);
            assertThat(level(node)).isEqualTo(FormatLevel.LEVEL_3);
        }
    }

    @Test
    void aHoldBelowTheLevelNeitherLowersItNorStopsTheNode() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, 1).foundAtFirstLevel().startAll()) {
            RaftNode before = cluster.node(cluster.leader());
            submit(before, amend("a", new Amendment.GivesUp(joinA(before))));
            cluster.stop("node-1");

            RaftNode held = cluster.start("node-1", OptionalInt.of(1));
            cluster.leader();

            assertThat(submit(held, amend("a", new Amendment.Drained(true)))).isInstanceOf(Result.Amended.class);
            assertThat(level(held)).isEqualTo(FormatLevel.LEVEL_3);
            assertThat(cluster.exits()).isEmpty();
        }
    }
}
