package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.testing.SilencingRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The address of node-3 leads to another node at first. Each exchange must wait for the real node-3. */
@Tag("slow")
class WrongPeerTest {
    private static final String HOST = "127.0.0.2";
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

    private final AtomicBoolean isMessageReceived = new AtomicBoolean();

    @TempDir
    Path directory;

    private TestCluster cluster;
    private RaftNode leader;
    private RaftPeer asked;

    @BeforeEach
    void startTwoOfThreeNodes() throws IOException {
        cluster = new TestCluster(directory, 3);
        cluster.announce("node-3", HOST);
        cluster.start("node-1");
        cluster.start("node-2");
        leader = cluster.node(cluster.leader());
        asked = Objects.requireNonNull(leader.division()
                .orElseThrow()
                .getRaftConf()
                .getPeer(RaftPeerId.valueOf(cluster.member("node-3").peerId())));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** For each exchange, whether the leader gets an answer that counts for node-3. */
    private Map<String, Callable<Boolean>> exchanges() {
        Map<String, Callable<Boolean>> exchanges = new LinkedHashMap<>();
        exchanges.put(
                "entries",
                () -> Objects.requireNonNull(leader.knownFollowers().get("node-3"))
                                .missingEntries()
                        == 0);
        exchanges.put("snapshots", this::answersASnapshot);
        exchanges.put(
                "votes",
                () -> peers().requestVote(RequestVoteRequestProto.newBuilder()
                                .setServerRequest(header())
                                .setPreVote(true)
                                .build())
                        .hasServerReply());
        exchanges.put(
                "leadership transfers",
                () -> peers().startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                                .setServerRequest(header())
                                .build())
                        .hasServerReply());
        exchanges.put(
                "log positions and capacities",
                () -> leader.newPeerQuery()
                                .positions()
                                .request(asked, ANSWER_TIMEOUT)
                                .join()
                                .capacity()
                                .memoryBytes()
                        > 0);
        exchanges.put(
                "format levels",
                () -> Objects.requireNonNull(
                                leader.queryFormatSupport(ANSWER_TIMEOUT).get("node-3"))
                        .join()
                        .isPresent());
        exchanges.put("peer messages", () -> {
            leader.mailbox().sendTo("node-3", new PeerMessage.ProbeResults("node-1", List.of()));
            return isMessageReceived.get();
        });
        exchanges.put("the proof for a reset", this::confirmsAReset);
        return exchanges;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAnswerCountsOnlyForThePeerThatGaveIt(boolean leadsToTheAskingNode) throws Exception {
        ClusterFile.Node right = cluster.member("node-3");
        ClusterFile.Node wrong = cluster.member(leadsToTheAskingNode ? cluster.leader() : cluster.follower());
        try (SilencingRelay peerPort = relay(right.peerPort(), wrong.peerPort());
                SilencingRelay clientPort = relay(right.clientPort(), wrong.clientPort())) {
            cluster.start("node-3");
            cluster.nodeIds().forEach(id -> cluster.node(id).mailbox().setReceiver(_ -> isMessageReceived.set(true)));
            cluster.register();

            exchanges()
                    .forEach((name, exchange) -> await().atMost(TestCluster.TIMEOUT)
                            .during(Duration.ofMillis(700))
                            .until(() -> {
                                assertThat(counts(exchange))
                                        .as("the wrong node counts in %s", name)
                                        .isFalse();
                                return true;
                            }));
            assertThat(peerPort.connections()).isPositive();
            assertThat(clientPort.connections()).isPositive();

            peerPort.redirect(right.peerPort());
            clientPort.redirect(right.clientPort());

            exchanges()
                    .forEach((name, exchange) -> await("the right node counts in " + name)
                            .atMost(TestCluster.TIMEOUT)
                            .until(() -> counts(exchange)));
            assertThat(cluster.exits()).isEmpty();
        }
    }

    private static SilencingRelay relay(int port, int serverPort) throws IOException {
        return SilencingRelay.from(new InetSocketAddress(HOST, port), serverPort);
    }

    private static boolean counts(Callable<Boolean> exchange) {
        try {
            return exchange.call();
        } catch (Exception e) {
            return false;
        }
    }

    private RaftServerRpc peers() {
        return leader.server().orElseThrow().getServerRpc();
    }

    private RaftRpcRequestProto header() {
        RaftServer.Division own = leader.division().orElseThrow();
        return new LeaderRequests(own.getId(), own)
                .after(0, -1)
                .getServerRequestBuilder()
                .setReplyId(asked.getId().toByteString())
                .build();
    }

    /** Sends a chunk of a past term, which changes nothing. A leader's own chunks share the connection of its entries. */
    private boolean answersASnapshot() throws Exception {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(asked.getAddress()).usePlaintext().build();
        try {
            CompletableFuture<Boolean> answered = new CompletableFuture<>();
            RaftServerProtocolServiceGrpc.newStub(channel)
                    .installSnapshot(new StreamObserver<>() {
                        @Override
                        public void onNext(InstallSnapshotReplyProto reply) {
                            answered.complete(true);
                        }

                        @Override
                        public void onError(Throwable failure) {
                            answered.complete(false);
                        }

                        @Override
                        public void onCompleted() {
                            answered.complete(false);
                        }
                    })
                    .onNext(InstallSnapshotRequestProto.newBuilder()
                            .setServerRequest(header())
                            .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.getDefaultInstance())
                            .build());
            return answered.get(ANSWER_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            channel.shutdownNow();
        }
    }

    /** A removed peer asks the cluster. It can't reach the follower, so it needs node-3 for a majority. */
    private boolean confirmsAReset() {
        String follower = cluster.member(leader.status().state().nodeId().equals("node-1") ? "node-2" : "node-1")
                .peerId();
        List<RaftState.Peer> peers = leader.status().state().peers().stream()
                .map(peer -> peer.peerId().equals(follower)
                        ? new RaftState.Peer(follower, HOST + ":1", HOST + ":1", HOST + ":1")
                        : peer)
                .toList();
        NodeIdentity removed = new NodeIdentity(
                directory,
                HOST,
                new ClusterFile(leader.status().state().clusterId(), "test", List.of()),
                new ClusterFile.Node("node-4", "node-4." + UUID.randomUUID(), HOST, 1, 1, 1, 1, 1, 1),
                Optional.empty(),
                Optional.empty());
        new ResetCheck(removed, Optional.empty()).run(peers, 0);
        return true;
    }
}
