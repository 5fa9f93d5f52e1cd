package io.groupmembership.node.raft;

import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SnapshotCodec;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.util.MD5FileUtil;

/** Plays a leader or a candidate towards a real node, over a connection of its own. Each reply has a timeout. */
public final class ScriptedPeer implements AutoCloseable {
    /** Not one of the node's threads, which a request may block. */
    private static final EventLoopGroup THREAD =
            new NioEventLoopGroup(1, Thread.ofPlatform().daemon().factory());

    private final RaftNode node;
    private final LeaderRequests requests;
    private final ManagedChannel channel;

    public ScriptedPeer(String peerId, RaftNode node) {
        this.node = node;
        this.requests =
                new LeaderRequests(RaftPeerId.valueOf(peerId), node.division().orElseThrow());
        this.channel = NettyChannelBuilder.forTarget(node.self().address())
                .eventLoopGroup(THREAD)
                .channelType(NioSocketChannel.class)
                .proxyDetector(_ -> null)
                .usePlaintext()
                .build();
    }

    /** Builds a request with so many new entries of the leader's term, which commits nothing. */
    AppendEntriesRequestProto.Builder entries(long term, TermIndex previous, int count) {
        AppendEntriesRequestProto.Builder request = requests.after(previous.getTerm(), previous.getIndex())
                .setLeaderTerm(term)
                .setLeaderCommit(-1);
        for (int i = 1; i <= count; i++) {
            request.addEntries(LogProtoUtils.toLogEntryProto(-1, term, previous.getIndex() + i));
        }
        return request;
    }

    /** Builds the snapshot of an empty state, in one chunk. */
    public InstallSnapshotRequestProto snapshot(long term, TermIndex last) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        SnapshotCodec.write(new MembershipState(node.read(MembershipState::clusterId)), bytes);
        ByteString data = bytes.toByteString();
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(requests.after(0, -1).getServerRequest())
                .setLeaderTerm(term)
                .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder()
                        .setRequestId("transfer")
                        .setTermIndex(last.toProto())
                        .addFileChunks(FileChunkProto.newBuilder()
                                .setFilename("sm/snapshot." + last.getTerm() + "_" + last.getIndex())
                                .setFileDigest(
                                        ByteString.copyFrom(MD5FileUtil.newMD5().digest(data.toByteArray())))
                                .setData(data)
                                .setDone(true))
                        .setDone(true))
                .build();
    }

    public CompletableFuture<AppendEntriesReplyProto> send(AppendEntriesRequestProto.Builder request) {
        return sendOnNewStream(stub()::appendEntries, request.build());
    }

    public CompletableFuture<InstallSnapshotReplyProto> send(InstallSnapshotRequestProto chunk) {
        return sendOnNewStream(stub()::installSnapshot, chunk);
    }

    /** Returns whether the node grants its vote. */
    CompletableFuture<Boolean> askForVote(long term, TermIndex last) {
        Reply<RequestVoteReplyProto> reply = new Reply<>();
        stub().requestVote(
                        RequestVoteRequestProto.newBuilder()
                                .setServerRequest(requests.after(0, -1).getServerRequest())
                                .setCandidateTerm(term)
                                .setCandidateLastEntry(last.toProto())
                                .build(),
                        reply);
        return reply.value.thenApply(vote -> vote.getServerReply().getSuccess());
    }

    private RaftServerProtocolServiceStub stub() {
        return RaftServerProtocolServiceGrpc.newStub(channel);
    }

    private static <Q, A> CompletableFuture<A> sendOnNewStream(
            Function<StreamObserver<A>, StreamObserver<Q>> open, Q request) {
        Reply<A> reply = new Reply<>();
        StreamObserver<Q> stream = open.apply(reply);
        stream.onNext(request);
        return reply.value.whenComplete((_, _) -> stream.onCompleted());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private static final class Reply<A> implements StreamObserver<A> {
        private final CompletableFuture<A> value =
                new CompletableFuture<A>().orTimeout(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        @Override
        public void onNext(A reply) {
            value.complete(reply);
        }

        @Override
        public void onError(Throwable failure) {
            value.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
