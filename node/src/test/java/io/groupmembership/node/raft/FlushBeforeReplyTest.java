package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SnapshotCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node syncs before it tells another node what it has stored. The test plays that other node, so no election and no
 * configuration causes the same syncs for another reason.
 */
@Tag("slow")
class FlushBeforeReplyTest {
    /** A sync that runs beside the reply may end first by chance, but not so many times in a row. */
    private static final int REPLIES = 20;

    private static final TermIndex LAST_ENTRY = TermIndex.valueOf(1, 10);
    private static final String SNAPSHOT = "snapshot.1_10";
    private static final String RECEIVED_SNAPSHOT = "tmp/snapshot-transfer/" + SNAPSHOT;
    private static final String STORAGE_ITSELF = "";

    private TestCluster cluster;
    private RaftNode node;
    private RaftServer.Division division;
    private LeaderRequests other;
    private ManagedChannel channel;
    private FlushedPaths flushed;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory, 2, Duration.ofMinutes(5));
        node = cluster.start("node-1");
        division = node.division().orElseThrow();
        other = new LeaderRequests(RaftPeerId.valueOf(cluster.member("node-2").peerId()), division);
        // once it has had a leader, the node waits for the whole election timeout
        division.getRaftServer()
                .appendEntries(other.after(1, -1)
                        .setLeaderTerm(1)
                        .setLeaderCommit(-1)
                        .addEntries(LogProtoUtils.toLogEntryProto(-1, 1, 0))
                        .build());
        channel = NettyChannelBuilder.forTarget(node.self().address())
                .usePlaintext()
                .build();
        flushed = new FlushedPaths();
    }

    @AfterEach
    void stop() {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        flushed.close();
        channel.shutdownNow();
        cluster.close();
    }

    @Test
    void aVoteIsSyncedBeforeTheReply() {
        assertVotesAreSyncedFor(other);
    }

    @Test
    void aVoteForAnUnknownCandidateIsSyncedBeforeTheReply() {
        assertVotesAreSyncedFor(new LeaderRequests(RaftPeerId.valueOf("node-3"), division));
    }

    @Test
    void aCandidateSyncsItsOwnVoteBeforeItAsksForOthers() throws IOException {
        CompletableFuture<Void> asked = new CompletableFuture<>();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (sender, _, arguments) -> {
            if (division.getId().equals(sender)
                    && arguments[0] instanceof RequestVoteRequestProto request
                    && !request.getPreVote()) {
                flushed.mark();
                asked.complete(null);
            }
            return false;
        });

        other.startElection();

        assertThat(asked).succeedsWithin(TestCluster.TIMEOUT);
        assertVoteIsSynced(syncsBeforeEachMessage().getFirst());
    }

    @Test
    void aSnapshotIsSyncedBeforeEachReply() throws Exception {
        ByteString.Output bytes = ByteString.newOutput();
        SnapshotCodec.write(new MembershipState(node.read(MembershipState::clusterId)), bytes);
        ReplyQueue replies = new ReplyQueue();
        StreamObserver<InstallSnapshotRequestProto> transfer =
                RaftServerProtocolServiceGrpc.newStub(channel).installSnapshot(replies);

        for (int index = 0; index < REPLIES; index++) {
            transfer.onNext(chunk(bytes.toByteString(), index));
            assertThat(replies.results.poll(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isEqualTo(InstallSnapshotResult.SUCCESS);
        }
        transfer.onCompleted();
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> division.getInfo().getLastAppliedIndex() == LAST_ENTRY.getIndex());

        assertThat(syncsBeforeEachMessage())
                .hasSize(REPLIES)
                .allSatisfy(syncs -> assertThat(syncs)
                        .as("syncs before the reply")
                        .containsSubsequence(RECEIVED_SNAPSHOT, "sm", STORAGE_ITSELF, "current"));
    }

    private void assertVotesAreSyncedFor(LeaderRequests candidate) {
        for (int vote = 0; vote < REPLIES; vote++) {
            RequestVoteReplyProto reply = RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(candidate.after(1, -1).getServerRequest())
                            .setCandidateTerm(division.getInfo().getCurrentTerm() + 1)
                            .setCandidateLastEntry(LAST_ENTRY.toProto())
                            .build());
            flushed.mark();
            assertThat(reply.getServerReply().getSuccess()).isTrue();
        }

        assertThat(syncsBeforeEachMessage()).hasSize(REPLIES).allSatisfy(FlushBeforeReplyTest::assertVoteIsSynced);
    }

    /** Ratis syncs a temporary file and renames it. Only a later sync of the directory makes the new name durable. */
    private static void assertVoteIsSynced(List<String> syncs) {
        assertThat(syncs).as("syncs before the vote is sent").endsWith("current/raft-meta.tmp", "current");
    }

    private List<List<String>> syncsBeforeEachMessage() {
        return flushed.stopAndSplitAtMarks(
                division.getRaftStorage().getStorageDir().getRoot().toPath());
    }

    /** Each chunk has one byte, and the last one has the rest. */
    private InstallSnapshotRequestProto chunk(ByteString snapshot, int index) {
        boolean last = index == REPLIES - 1;
        FileChunkProto.Builder part = FileChunkProto.newBuilder()
                .setFilename("sm/" + SNAPSHOT)
                .setFileDigest(ByteString.copyFrom(MD5FileUtil.newMD5().digest(snapshot.toByteArray())))
                .setChunkIndex(index)
                .setOffset(index)
                .setData(snapshot.substring(index, last ? snapshot.size() : index + 1))
                .setDone(last);
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(other.after(1, -1).getServerRequest())
                .setLeaderTerm(1)
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                        .setRequestId("transfer")
                        .setRequestIndex(index)
                        .setTermIndex(LAST_ENTRY.toProto())
                        .addFileChunks(part)
                        .setDone(last))
                .build();
    }

    private final class ReplyQueue implements StreamObserver<InstallSnapshotReplyProto> {
        private final BlockingQueue<Object> results = new LinkedBlockingQueue<>();

        @Override
        public void onNext(InstallSnapshotReplyProto reply) {
            flushed.mark();
            results.add(reply.getResult());
        }

        @Override
        public void onError(Throwable failure) {
            results.add(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
