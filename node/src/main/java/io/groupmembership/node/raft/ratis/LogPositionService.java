package io.groupmembership.node.raft.ratis;

import io.groupmembership.membership.peers.LogPosition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Serves the position of this node's log to other nodes. It is one more gRPC service on the port of Ratis. */
public final class LogPositionService {
    private static final String SERVICE = "groupmembership.Peers";

    /** The request is the id of a group, the answer a {@link LogPosition}. */
    public static final MethodDescriptor<byte[], byte[]> POSITIONS = MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Positions"))
            .setRequestMarshaller(new BytesMarshaller())
            .setResponseMarshaller(new BytesMarshaller())
            .build();

    private LogPositionService() {}

    /** Adds this service to a gRPC server. */
    static NettyServerBuilder addTo(NettyServerBuilder builder, Supplier<RaftServer> server) {
        return builder.addService(ServerServiceDefinition.builder(SERVICE)
                .addMethod(
                        POSITIONS, ServerCalls.asyncBidiStreamingCall(answers -> new Responder(server.get(), answers)))
                .build());
    }

    private static final class Responder implements StreamObserver<byte[]> {
        private final RaftServer server;
        private final StreamObserver<byte[]> answers;
        private Optional<InboundReachability> counted = Optional.empty();

        Responder(RaftServer server, StreamObserver<byte[]> answers) {
            this.server = server;
            this.answers = answers;
        }

        @Override
        public void onNext(byte[] group) {
            try {
                RaftServer.Division division = server.getDivision(RaftGroupId.valueOf(ByteString.copyFrom(group)));
                TransportHooks node = TransportHooks.of(division);
                if (counted.isEmpty()) {
                    counted = Optional.of(node.reachability());
                    node.reachability().onStreamOpened();
                }
                node.urgency().raise(division.getRaftLog().getNextIndex() - 1);
                answers.onNext(node.position(division).encode());
            } catch (IOException | RuntimeException e) {
                answers.onError(Status.UNAVAILABLE
                        .withDescription(String.valueOf(e.getMessage()))
                        .asException());
            }
        }

        @Override
        public void onError(Throwable failure) {
            counted.ifPresent(InboundReachability::onStreamClosed);
        }

        @Override
        public void onCompleted() {
            counted.ifPresent(InboundReachability::onStreamClosed);
            answers.onCompleted();
        }
    }

    private static final class BytesMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
