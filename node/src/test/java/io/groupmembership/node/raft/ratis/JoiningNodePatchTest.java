package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.HeldFlushes;
import io.groupmembership.node.raft.LeaderRequests;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.RaftPeers;
import io.groupmembership.node.raft.ScriptedPeer;
import io.groupmembership.node.raft.TestCluster;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test plays a leader that has decided to admit a node, and then falls silent. */
@Tag("slow")
class JoiningNodePatchTest {
    private static final long TERM = 1;

    private static final int BACKLOG = 100;

    /** Twice the longest election timeout. */
    private static final Duration SILENCE = Duration.ofMillis(1_200);

    private static final RaftPeer LEADER = RaftPeer.newBuilder()
            .setId("node-1." + UUID.randomUUID())
            .setAddress("127.0.0.1:1")
            .build();

    private final List<String> ends = new CopyOnWriteArrayList<>();
    private NodeIdentity identity;
    private RaftNode joiner;
    private RaftServer.Division division;
    private RaftPeer self;
    private ScriptedPeer leader;
    private ManagedChannel channel;

    @BeforeEach
    void catchUp(@TempDir Path data) throws Exception {
        String clusterId = UUID.randomUUID().toString();
        ClusterFile.Node node = new ClusterFile.Node(
                "node-2",
                "node-2." + UUID.randomUUID(),
                "127.0.0.1",
                1,
                FreePorts.next(),
                FreePorts.next(),
                1,
                1,
                FreePorts.next());
        identity = new NodeIdentity(
                data,
                node.host(),
                new ClusterFile(clusterId, "demo", List.of()),
                node,
                Optional.empty(),
                Optional.empty());
        // a node ends when it notices that this file is missing
        Files.createFile(data.resolve(VolumeIdentity.FILE_NAME));
        start();
        assertThat(send(configuration(0, LEADER).setInitializing(true))).isEqualTo(AppendResult.SUCCESS);
    }

    private void start() {
        joiner = new RaftNode(identity, TestCluster.settings(identity), Optional.empty(), (_, line) -> ends.add(line));
        joiner.start();
        division = joiner.division().orElseThrow();
        self = RaftPeers.peer(identity.self());
        leader = new ScriptedPeer(LEADER.getId().toString(), joiner);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", identity.self().peerPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        leader.close();
        channel.shutdownNow();
        joiner.stop(Duration.ofMillis(200));
    }

    @Test
    void aHeartbeatThatOvertakesItsAdmissionDoesNotEndIt() throws Exception {
        assertThat(send(after(0))).isEqualTo(AppendResult.SUCCESS);

        assertWaitsForItsAdmission();
    }

    @Test
    void anAdmissionBehindAGapDoesNotEndIt() throws Exception {
        assertThat(send(configuration(2, LEADER, self))).isEqualTo(AppendResult.INCONSISTENCY);

        assertWaitsForItsAdmission();
    }

    @Test
    void anAdmissionThatTheNextLeaderReplacesDoesNotEndIt() throws Exception {
        assertThat(send(configuration(1, LEADER, self))).isEqualTo(AppendResult.SUCCESS);
        AppendEntriesRequestProto.Builder replacement = configuration(1, LEADER).setLeaderTerm(TERM + 1);
        replacement.getEntriesBuilder(0).setTerm(TERM + 1);

        assertThat(send(replacement)).isEqualTo(AppendResult.SUCCESS);

        Thread.sleep(SILENCE.multipliedBy(ElectionTimeout.factorWhileStarting(division, 1)));
        assertThat(ends).as("exits after the admission was replaced").isEmpty();
        AppendEntriesRequestProto.Builder again = configuration(2, LEADER, self).setLeaderTerm(TERM + 1);
        again.getPreviousLogBuilder().setTerm(TERM + 1);
        again.getEntriesBuilder(0).setTerm(TERM + 1);
        assertThat(send(again)).isEqualTo(AppendResult.SUCCESS);
        awaitCandidate();
    }

    /** Ratis sends the configuration before it records that the node has caught up. */
    @Test
    void itTakesPartOnceItIsAdmittedAlthoughTheLeaderSaysThatItIsInitializing() throws Exception {
        assertThat(send(configuration(1, LEADER, self).setInitializing(true))).isEqualTo(AppendResult.SUCCESS);

        awaitCandidate();
    }

    /** The leader has appended the configuration with this node, and has lost its majority. */
    @Test
    void itVotesBeforeItsAdmissionHasArrivedButDoesNotStandItself() throws Exception {
        assertThat(vote(self, true)).isTrue();
        assertThat(vote(self, false)).isTrue();

        Thread.sleep(SILENCE);
        assertThat(ends).isEmpty();
        assertThat(joiner.status().state().silentPeers()).isEmpty();

        assertThat(send(configuration(1, LEADER, self).setLeaderTerm(TERM + 1))).isEqualTo(AppendResult.SUCCESS);
        awaitRequestForAVote();
    }

    @Test
    void itVotesAfterARestartInTheJointConfiguration() throws Exception {
        RaftConfiguration joint =
                ServerImplUtils.newRaftConfiguration(List.of(LEADER, self), List.of(), 1, List.of(LEADER), List.of());
        assertThat(send(after(0).addEntries(LogProtoUtils.toLogEntryProto(joint, TERM, 1))))
                .isEqualTo(AppendResult.SUCCESS);
        stop();
        start();

        assertThat(vote(self, true)).isTrue();
        awaitRequestForAVote();
    }

    /** The snapshot that it takes when it stops covers the admission, so it never applies that entry again. */
    @Test
    void itKnowsAfterARestartThatItWasAdmitted() throws Exception {
        assertThat(send(configuration(1, LEADER, self).setLeaderCommit(1))).isEqualTo(AppendResult.SUCCESS);
        await().atMost(TestCluster.TIMEOUT).until(() -> division.getInfo().getLastAppliedIndex() == 1);
        stop();
        start();
        RaftConfiguration removal =
                ServerImplUtils.newRaftConfiguration(List.of(LEADER), List.of(), 2, List.of(LEADER, self), List.of());

        assertThat(send(after(1).addEntries(LogProtoUtils.toLogEntryProto(removal, TERM, 2))))
                .isEqualTo(AppendResult.SUCCESS);

        await().atMost(TestCluster.TIMEOUT).until(() -> !ends.isEmpty());
        assertThat(ends.getFirst()).contains("was removed from its cluster");
    }

    @Test
    void aRequestForTheVoteOfAnEarlierPeerAtItsAddressDoesNotStartIt() {
        RaftPeer earlier =
                RaftPeer.newBuilder().setId("node-2." + UUID.randomUUID()).build();

        assertThatThrownBy(() -> vote(earlier, true)).hasMessageContaining("not " + earlier.getId());
        assertThat(division.getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.STARTING);
    }

    @ParameterizedTest
    @CsvSource({"deposed, 2, -1", "delayed, 1, 1"})
    void aLatePartOfASnapshotDoesNotChangeItsConfiguration(String kind, long term, long committed) throws Exception {
        assertThat(send(configuration(1, LEADER, self))).isEqualTo(AppendResult.SUCCESS);
        assertThat(send(after(1).setLeaderTerm(term).setLeaderCommit(committed)))
                .isEqualTo(AppendResult.SUCCESS);

        sendFirstChunk(TERM, 0);

        assertThat(division.getRaftConf().getCurrentPeers())
                .as("after a part from a %s leader", kind)
                .hasSize(2);
    }

    @Test
    void oldEntriesDoNotOverwriteTheConfigurationOfASnapshot() throws Exception {
        assertThat(send(backlog())).isEqualTo(AppendResult.SUCCESS);

        assertTheSnapshotsConfigurationStays();
    }

    /** Ratis commits them after the flush, and without its lock. */
    @Test
    void entriesThatWaitForTheirFlushDoNotOverwriteItEither() throws Exception {
        try (HeldFlushes flushes = new HeldFlushes(division)) {
            var _ = joiner.server().orElseThrow().appendEntriesAsync(backlog().build());
            flushes.awaitOne();
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(flushes::release);

            assertTheSnapshotsConfigurationStays();
        }
    }

    private AppendEntriesRequestProto.Builder backlog() {
        AppendEntriesRequestProto.Builder entries = after(0).setLeaderCommit(BACKLOG);
        for (int index = 1; index <= BACKLOG; index++) {
            entries.addEntries(configuration(index, LEADER).getEntries(0));
        }
        return entries;
    }

    private void assertTheSnapshotsConfigurationStays() throws Exception {
        long snapshotIndex = 1_000;
        assertThat(sendFirstChunk(TERM, snapshotIndex)).isEqualTo(InstallSnapshotResult.SUCCESS);
        await().atMost(TestCluster.TIMEOUT).until(() -> division.getInfo().getLastAppliedIndex() == BACKLOG);

        Path current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        LogEntryProto saved = LogEntryProto.parseFrom(Files.readAllBytes(current.resolve("raft-meta.conf")));
        assertThat(ends).isEmpty();
        assertThat(saved.getIndex()).as("the saved configuration").isEqualTo(snapshotIndex);
    }

    @Test
    void aChunkOfASnapshotThatItsLogCoversKeepsItsLaterConfiguration() throws Exception {
        assertThat(send(configuration(1, LEADER))).isEqualTo(AppendResult.SUCCESS);
        assertThat(send(configuration(2, LEADER, self))).isEqualTo(AppendResult.SUCCESS);

        assertThat(sendFirstChunk(TERM, 1)).isEqualTo(InstallSnapshotResult.SUCCESS);

        assertThat(division.getRaftConf().getLogEntryIndex()).isEqualTo(2);
    }

    /** A chunk has the leader's latest configuration, which the next leader may replace. */
    @Test
    void anUncommittedConfigurationInAChunkDoesNotAdmitIt() throws Exception {
        assertThat(sendFirstChunk(TERM, 20, configuration(21, LEADER, self))).isEqualTo(InstallSnapshotResult.SUCCESS);

        assertThat(division.getRaftConf().getCurrentPeers()).hasSize(2);
        assertThat(TransportHooks.of(division).isJoining()).isTrue();
    }

    @Test
    void aSnapshotThatCoversItsAdmissionAdmitsItWithTheLastChunk() throws Exception {
        InstallSnapshotRequestProto.Builder last = leader.snapshot(TERM, TermIndex.valueOf(TERM, 20)).toBuilder()
                .setLastRaftConfigurationLogEntryProto(
                        configuration(19, LEADER, self).getEntries(0));
        InstallSnapshotRequestProto.Builder first = last.clone();
        first.getSnapshotChunkBuilder().clearFileChunks().setDone(false);
        last.getSnapshotChunkBuilder().setRequestIndex(1);

        assertThat(leader.send(first.build()).get().getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
        assertThat(TransportHooks.of(division).isJoining()).isTrue();
        assertThat(leader.send(last.build()).get().getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
        assertThat(TransportHooks.of(division).isJoining()).isFalse();
    }

    @Test
    void aChunkOfADeposedLeaderDoesNotDeleteTheCurrentTransfer() throws Exception {
        assertThat(sendFirstChunk(TERM + 1, 20)).isEqualTo(InstallSnapshotResult.SUCCESS);

        assertThat(sendFirstChunk(TERM, 10)).isEqualTo(InstallSnapshotResult.NOT_LEADER);

        assertThat(division.getRaftStorage().getStorageDir().getTmpDir()).isNotEmptyDirectory();
    }

    /** The same happens to a founder that has led for a moment, and has written the first entry only to its own log. */
    @Test
    void aHeartbeatDoesNotCommitTheFirstEntryOfADeposedLeader() throws Exception {
        assertThat(send(after(-1).setLeaderTerm(TERM + 1).setLeaderCommit(3))).isEqualTo(AppendResult.SUCCESS);

        AppendEntriesRequestProto.Builder replacement =
                configuration(0, LEADER).setLeaderTerm(TERM + 1).setLeaderCommit(3);
        replacement.getEntriesBuilder(0).setTerm(TERM + 1);
        assertThat(send(replacement)).isEqualTo(AppendResult.SUCCESS);
        assertThat(division.getRaftLog().getLastEntryTermIndex().getTerm()).isEqualTo(TERM + 1);
        assertThat(division.getRaftLog().getLastCommittedIndex()).isZero();
    }

    /** Begins the transfer of a snapshot that ends with a configuration at this index, and leaves it open. */
    private InstallSnapshotResult sendFirstChunk(long leaderTerm, long index) throws Exception {
        return sendFirstChunk(leaderTerm, index, configuration(index, LEADER));
    }

    private InstallSnapshotResult sendFirstChunk(
            long leaderTerm, long index, AppendEntriesRequestProto.Builder configuration) throws Exception {
        CompletableFuture<InstallSnapshotReplyProto> reply = new CompletableFuture<>();
        RaftServerProtocolServiceGrpc.newStub(channel)
                .installSnapshot(completing(reply))
                .onNext(InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(after(0).getServerRequest())
                        .setLeaderTerm(leaderTerm)
                        .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                                .setRequestId(UUID.randomUUID().toString())
                                .setTermIndex(TermIndexProto.newBuilder()
                                        .setTerm(TERM)
                                        .setIndex(index)))
                        .setLastRaftConfigurationLogEntryProto(configuration.getEntries(0))
                        .build());
        return reply.get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS).getResult();
    }

    private boolean vote(RaftPeer of, boolean preVote) {
        return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(after(0).getServerRequest().toBuilder()
                                .setReplyId(of.getId().toByteString()))
                        .setCandidateTerm(TERM + 1)
                        .setCandidateLastEntry(
                                TermIndexProto.newBuilder().setTerm(TERM).setIndex(2))
                        .setPreVote(preVote)
                        .build())
                .getServerReply()
                .getSuccess();
    }

    /** The leader's address does not answer, so a node that has asked it lists it as silent. */
    private void awaitRequestForAVote() {
        await().atMost(TestCluster.TIMEOUT)
                .until(() -> !joiner.status().state().silentPeers().isEmpty());
        assertThat(ends).isEmpty();
    }

    private void assertWaitsForItsAdmission() throws Exception {
        // a node that is starting stretches its election timeout
        Thread.sleep(SILENCE.multipliedBy(ElectionTimeout.factorWhileStarting(division, 1)));
        assertThat(ends).isEmpty();

        assertThat(send(configuration(1, LEADER, self))).isEqualTo(AppendResult.SUCCESS);

        awaitCandidate();
    }

    private void awaitCandidate() {
        await("it stands for election without another request")
                .atMost(TestCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> division.getInfo().isCandidate());
        assertThat(ends).isEmpty();
    }

    private AppendEntriesRequestProto.Builder configuration(long index, RaftPeer... peers) {
        return after(index - 1)
                .addEntries(LogProtoUtils.toLogEntryProto(
                        ServerImplUtils.newRaftConfiguration(List.of(peers), List.of(), index, List.of(), List.of()),
                        TERM,
                        index));
    }

    private AppendEntriesRequestProto.Builder after(long index) {
        return new LeaderRequests(LEADER.getId(), division)
                .after(TERM, index)
                .setLeaderTerm(TERM)
                .setLeaderCommit(-1);
    }

    private AppendResult send(AppendEntriesRequestProto.Builder request) throws Exception {
        return leader.send(request).get().getResult();
    }

    private static <A> StreamObserver<A> completing(CompletableFuture<A> reply) {
        return new StreamObserver<>() {
            @Override
            public void onNext(A answer) {
                reply.complete(answer);
            }

            @Override
            public void onError(Throwable failure) {
                reply.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        };
    }
}
