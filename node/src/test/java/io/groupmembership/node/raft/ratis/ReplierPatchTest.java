package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An older node answers every request, whichever peer it is meant for. */
@Tag("slow")
class ReplierPatchTest {
    private static final RaftPeerId ASKING = RaftPeerId.valueOf("node-1." + UUID.randomUUID());
    private static final RaftPeerId ASKED = RaftPeerId.valueOf("node-2");
    private static final RaftRpcRequestProto TO = RaftRpcRequestProto.newBuilder()
            .setRequestorId(ASKING.toByteString())
            .setReplyId(ASKED.toByteString())
            .build();

    record Exchange<Q, A>(MethodDescriptor<Q, A> method, Q request, Function<RaftPeerId, A> reply) {
        Exchange {
            // a stream with one request and one reply looks the same on the wire
            method = method.toBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .build();
        }

        A callAnsweredBy(RaftPeerId replier) throws Exception {
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .addService(ServerServiceDefinition.builder(String.valueOf(method.getServiceName()))
                            .addMethod(method, ServerCalls.asyncUnaryCall((_, answers) -> {
                                answers.onNext(reply.apply(replier));
                                answers.onCompleted();
                            }))
                            .build())
                    .build()
                    .start();
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                    .usePlaintext()
                    .intercept(new ReplierPatch())
                    .build();
            try {
                // a blocking call can hang, because GrpcCallExecutors replaces the executor that would wake it
                return ClientCalls.futureUnaryCall(channel.newCall(method, CallOptions.DEFAULT), request)
                        .get(1, TimeUnit.MINUTES);
            } finally {
                channel.shutdownNow();
                server.shutdownNow();
            }
        }

        @Override
        public String toString() {
            return method.getFullMethodName();
        }
    }

    static List<Exchange<?, ?>> exchanges() {
        return List.of(
                new Exchange<>(
                        RaftServerProtocolServiceGrpc.getRequestVoteMethod(),
                        RequestVoteRequestProto.newBuilder()
                                .setServerRequest(TO)
                                .build(),
                        id -> RequestVoteReplyProto.newBuilder()
                                .setServerReply(from(id))
                                .build()),
                new Exchange<>(
                        RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod(),
                        StartLeaderElectionRequestProto.newBuilder()
                                .setServerRequest(TO)
                                .build(),
                        id -> StartLeaderElectionReplyProto.newBuilder()
                                .setServerReply(from(id))
                                .build()),
                new Exchange<>(
                        RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                        AppendEntriesRequestProto.newBuilder()
                                .setServerRequest(TO)
                                .build(),
                        id -> AppendEntriesReplyProto.newBuilder()
                                .setServerReply(from(id))
                                .build()),
                new Exchange<>(
                        RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(),
                        InstallSnapshotRequestProto.newBuilder()
                                .setServerRequest(TO)
                                .build(),
                        id -> InstallSnapshotReplyProto.newBuilder()
                                .setServerReply(from(id))
                                .build()),
                new Exchange<>(
                        RaftClientProtocolServiceGrpc.getUnorderedMethod(),
                        RaftClientRequestProto.newBuilder().setRpcRequest(TO).build(),
                        ReplierPatchTest::clientReply),
                new Exchange<>(
                        AdminProtocolServiceGrpc.getSetConfigurationMethod(),
                        SetConfigurationRequestProto.newBuilder()
                                .setRpcRequest(TO)
                                .build(),
                        ReplierPatchTest::clientReply));
    }

    private static RaftRpcReplyProto from(RaftPeerId id) {
        return RaftRpcReplyProto.newBuilder().setReplyId(id.toByteString()).build();
    }

    private static RaftClientReplyProto clientReply(RaftPeerId id) {
        return RaftClientReplyProto.newBuilder()
                .setRpcReply(from(ASKED))
                .addCommitInfos(CommitInfoProto.newBuilder()
                        .setServer(RaftPeerProto.newBuilder().setId(id.toByteString())))
                .build();
    }

    @ParameterizedTest
    @MethodSource("exchanges")
    void onlyTheAnswerOfTheAskedPeerArrives(Exchange<?, ?> exchange) throws Exception {
        assertThat(exchange.callAnsweredBy(ASKED)).isEqualTo(exchange.reply().apply(ASKED));
        assertThat(ReplierPatch.takeMisdirection(ASKING, ASKED)).isFalse();

        assertThatThrownBy(() -> exchange.callAnsweredBy(RaftPeerId.valueOf("node-3")))
                .hasRootCauseMessage("UNAVAILABLE: this node is node-3, not node-2");
        assertThat(ReplierPatch.takeMisdirection(ASKING, ASKED))
                .isEqualTo(RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
                        exchange.method().getServiceName()));
    }
}
