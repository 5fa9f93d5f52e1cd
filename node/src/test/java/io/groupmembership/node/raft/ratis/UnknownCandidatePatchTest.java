package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.node.raft.LeaderRequests;
import io.groupmembership.node.raft.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test plays candidates that are not in node-1's configuration. */
@Tag("slow")
class UnknownCandidatePatchTest {
    private static final long TERM = 1_000;
    private static final TermIndex AHEAD = TermIndex.valueOf(TERM - 1, 1_000);
    private static final TermIndex BEHIND = TermIndex.valueOf(0, 1);

    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory, 2, TestCluster.SHORT_ELECTION_TIMEOUT).startAll();
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> cluster.node("node-1").status().ready());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void oneWhoseLogIsAheadGetsTheOnlyVoteOfItsTermAlsoAfterARestart() {
        loseTheMajority();
        long term = voter().getInfo().getCurrentTerm();

        assertThat(isGranted(ask("node-4", term, AHEAD, true))).isTrue();
        assertThat(voter().getInfo().getCurrentTerm()).as("after a pre-vote").isEqualTo(term);

        RequestVoteReplyProto reply = ask("node-4", TERM, AHEAD, false);
        assertThat(isGranted(reply)).isTrue();
        assertThat(reply.getTerm()).isEqualTo(TERM);

        cluster.stop("node-1");
        cluster.start("node-1");
        assertThat(isGranted(ask("node-5", TERM, AHEAD, false))).isFalse();
        assertThat(isGranted(ask("node-5", TERM - 1, AHEAD, false))).isFalse();
        assertThat(isGranted(ask("node-4", TERM, AHEAD, false))).isTrue();
    }

    @Test
    void oneWhoseLogIsBehindGetsNoVoteAndDoesNotChangeTheTerm() {
        loseTheMajority();

        assertThat(isGranted(ask("node-4", TERM, BEHIND, true))).isFalse();
        assertThat(isGranted(ask("node-4", TERM, BEHIND, false))).isFalse();
        assertThat(voter().getInfo().getCurrentTerm()).isLessThan(TERM);
    }

    @Test
    void noneGetsAPreVoteFromANodeThatHasALeader() {
        // the node may lose its leader for a moment if the machine is busy
        await().atMost(TestCluster.TIMEOUT).until(() -> !isGranted(ask("node-4", TERM, AHEAD, true)));
    }

    private void loseTheMajority() {
        cluster.stop("node-2");
        await().atMost(TestCluster.TIMEOUT).until(() -> voter().getInfo().getLeaderId() == null);
    }

    private RaftServer.Division voter() {
        return cluster.node("node-1").division().orElseThrow();
    }

    private static boolean isGranted(RequestVoteReplyProto reply) {
        return reply.getServerReply().getSuccess();
    }

    private RequestVoteReplyProto ask(String candidate, long term, TermIndex lastEntry, boolean preVote) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(
                        cluster.node("node-1").self().address())
                .usePlaintext()
                .build();
        try {
            return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(new LeaderRequests(RaftPeerId.valueOf(candidate), voter())
                                    .after(term, -1)
                                    .getServerRequest())
                            .setCandidateTerm(term)
                            .setCandidateLastEntry(lastEntry.toProto())
                            .setPreVote(preVote)
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }
}
