package io.groupmembership.node.raft.configuration;

import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.StateSize;
import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.node.raft.ratis.LogPositionService;
import io.groupmembership.node.raft.ratis.RecipientPatch;
import io.groupmembership.protocol.api.RaftState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** A new peer of any release: it says which format levels it knows, and never catches up. */
public final class StuckPeer implements AutoCloseable {
    private final String peerId = "node-9." + UUID.randomUUID();
    private final Server server;

    public StuckPeer(FormatSupport formats) throws IOException {
        byte[] position = new LogPosition(
                        List.of(),
                        0,
                        LogPosition.NOT_LEADING,
                        formats,
                        new StateSize(Long.MAX_VALUE, Long.MAX_VALUE),
                        false,
                        LogPosition.Condition.BUSY)
                .encode();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder(LogPositionService.POSITIONS.getServiceName())
                        .addMethod(
                                LogPositionService.POSITIONS,
                                ServerCalls.asyncBidiStreamingCall(answers -> new Responder(position, answers)))
                        .build())
                .intercept(new RecipientConfirmation(!formats.isOld()))
                .build()
                .start();
    }

    public RaftState.Peer peer() {
        String address = "127.0.0.1:" + server.getPort();
        return new RaftState.Peer(peerId, address, address, address);
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    /** Repeats the recipient of a call in its answer, as nodes do from 0.6.0 on. */
    public record RecipientConfirmation(boolean isOn) implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            ServerCall<Q, A> confirming = new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendHeaders(Metadata answer) {
                    answer.merge(headers, Set.of(RecipientPatch.HEADER));
                    super.sendHeaders(answer);
                }
            };
            return next.startCall(isOn ? confirming : call, headers);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Responder(byte[] position, StreamObserver<byte[]> answers) implements StreamObserver<byte[]> {
        @Override
        public void onNext(byte[] question) {
            answers.onNext(position);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
