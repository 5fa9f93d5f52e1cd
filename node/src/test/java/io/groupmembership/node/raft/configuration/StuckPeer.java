package io.groupmembership.node.raft.configuration;

import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.node.raft.ratis.LogPositionService;
import io.groupmembership.protocol.api.RaftState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.thirdparty.io.grpc.Server;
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
                        Optional.empty(),
                        false,
                        LogPosition.Condition.BUSY)
                .encode();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder(LogPositionService.POSITIONS.getServiceName())
                        .addMethod(
                                LogPositionService.POSITIONS,
                                ServerCalls.asyncBidiStreamingCall(answers -> new Responder(position, answers)))
                        .build())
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
