package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that hears a leader of its own making. */
@Tag("slow")
class FollowerAppendTest {
    private static final long TERM = 5;
    private static final long NOTHING_COMMITTED = -1;

    @TempDir
    private Path directory;

    @Test
    void anAppendThatTheLogRefusesIsTheOnlyOneThatFails() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3, Duration.ofSeconds(10))) {
            cluster.start("node-1");
            assertThat(append(cluster, TERM, 0, TERM)).isEqualTo(AppendResult.SUCCESS);

            assertThatThrownBy(() -> append(cluster, TERM, 1, TERM - 1)).hasMessageContaining("term less than");

            assertThat(append(cluster, TERM, 1, TERM)).isEqualTo(AppendResult.SUCCESS);
            assertThat(append(cluster, TERM, 2, TERM)).isEqualTo(AppendResult.SUCCESS);
        }
    }

    @Test
    void aTermThatCouldNotBeWrittenDownIsWrittenDownBeforeAnyEntryOfIt() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3, Duration.ofSeconds(10))) {
            Path votes = votes(cluster.start("node-1"));
            assertThat(append(cluster, TERM, 0, TERM)).isEqualTo(AppendResult.SUCCESS);

            Path obstacle = obstruct(votes);
            assertThatThrownBy(() -> append(cluster, TERM + 1, 1, TERM + 1)).hasRootCauseInstanceOf(IOException.class);
            Files.delete(obstacle);

            assertThat(append(cluster, TERM + 1, 1, TERM + 1)).isEqualTo(AppendResult.SUCCESS);
            assertThat(votes).content().contains("term=" + (TERM + 1));
            assertThat(cluster.exits()).isEmpty();
        }
    }

    @Test
    void aNodeThatCanNotWriteDownATermAtAllEndsBeforeAnyEntryOfIt() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3, Duration.ofSeconds(10))) {
            RaftNode follower = cluster.start("node-1");
            assertThat(append(cluster, TERM, 0, TERM)).isEqualTo(AppendResult.SUCCESS);

            obstruct(votes(follower));
            assertThatThrownBy(() -> append(cluster, TERM + 1, 1, TERM + 1)).hasRootCauseInstanceOf(IOException.class);
            assertThatThrownBy(() -> append(cluster, TERM + 1, 1, TERM + 1)).hasMessageContaining("ended with");

            assertThat(cluster.exits()).singleElement().asString().contains("the new term can't be saved");
            assertThat(follower.division().orElseThrow().getRaftLog().getNextIndex())
                    .isEqualTo(1);
        }
    }

    /**
     * Ratis forgets a configuration behind an entry that comes again, and learns it again only if it comes again too.
     */
    @Test
    void anEntryThatComesTwiceLeavesTheConfigurationBehindItInForce() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3, Duration.ofSeconds(10))) {
            RaftNode follower = cluster.start("node-1");
            LogEntryProto before = LogProtoUtils.toLogEntryProto(NOTHING_COMMITTED, TERM, 0);
            LogEntryProto configuration = LogProtoUtils.toLogEntryProto(
                    ServerImplUtils.newRaftConfiguration(
                            follower.division().orElseThrow().getGroup().getPeers().stream()
                                    .limit(2)
                                    .toList(),
                            List.of(),
                            1,
                            List.of(),
                            List.of()),
                    TERM,
                    1);
            assertThat(append(cluster, TERM, NOTHING_COMMITTED, before)).isEqualTo(AppendResult.SUCCESS);
            assertThat(append(cluster, TERM, NOTHING_COMMITTED, configuration)).isEqualTo(AppendResult.SUCCESS);
            assertThat(append(cluster, TERM, NOTHING_COMMITTED, before)).isEqualTo(AppendResult.SUCCESS);

            assertThat(append(cluster, TERM, 1, LogProtoUtils.toLogEntryProto(1, TERM, 2)))
                    .isEqualTo(AppendResult.SUCCESS);

            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(
                            () -> assertThat(follower.status().state().peers()).hasSize(2));
            assertThat(cluster.exits()).isEmpty();
        }
    }

    private static Path votes(RaftNode follower) {
        return follower.division()
                .orElseThrow()
                .getRaftStorage()
                .getStorageDir()
                .getRoot()
                .toPath()
                .resolve("current/raft-meta");
    }

    /** Something lies where Ratis writes the next version of the file. */
    private static Path obstruct(Path votes) throws IOException {
        return Files.createDirectory(votes.resolveSibling(votes.getFileName() + ".tmp"));
    }

    private static LogEntryProto.Builder entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString())
                        .setLogData(ByteString.copyFromUtf8("x")));
    }

    private static AppendResult append(TestCluster cluster, long leaderTerm, long index, long term) throws Exception {
        return append(cluster, leaderTerm, NOTHING_COMMITTED, entry(term, index).build());
    }

    /** Sends one entry to the first node, as the leader of a term. */
    private static AppendResult append(TestCluster cluster, long leaderTerm, long committed, LogEntryProto entry)
            throws Exception {
        RaftNode follower = cluster.node("node-1");
        RaftServer server = follower.server().orElseThrow();
        RaftServer.Division division = follower.division().orElseThrow();
        RaftPeerId leader = RaftPeerId.valueOf(cluster.member("node-2").peerId());
        AppendEntriesRequestProto.Builder request = new LeaderRequests(leader, division)
                .after(TERM, entry.getIndex() - 1)
                .setLeaderTerm(leaderTerm)
                .setLeaderCommit(committed)
                .addEntries(entry);
        CompletableFuture<AppendEntriesReplyProto> reply =
                ((RaftServerAsynchronousProtocol) server).appendEntriesAsync(request.build());
        return reply.get(20, TimeUnit.SECONDS).getResult();
    }
}
