package io.groupmembership.node.raft.ratis;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses requests that are meant for another peer. Ratis 3.3.1 checks only their group. So a node at another peer's
 * former address would acknowledge entries in that peer's name, or grant itself that peer's vote.
 */
public final class RecipientPatch implements ServerInterceptor {
    /** Names the recipient of a call whose messages don't. A node that has checked it repeats it in its answer. */
    public static final Metadata.Key<byte[]> HEADER = Metadata.Key.of("recipient-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final String REFUSAL = "this node is ";

    private final Supplier<RaftServer> server;

    RecipientPatch(Supplier<RaftServer> server) {
        this.server = server;
    }

    static Status refusal(ByteString self, ByteString recipient) {
        return Status.UNAVAILABLE.withDescription(REFUSAL + self.toStringUtf8() + ", not " + recipient.toStringUtf8());
    }

    static boolean isRefusal(Status status) {
        return String.valueOf(status.getDescription()).startsWith(REFUSAL);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Optional<ByteString> named = Optional.ofNullable(headers.get(HEADER)).map(ByteString::copyFrom);
        ServerCall<Q, A> confirming = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata answer) {
                named.ifPresent(recipient -> answer.put(HEADER, recipient.toByteArray()));
                super.sendHeaders(answer);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(confirming, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                if (refused) {
                    return;
                }
                ByteString self = server.get().getId().toByteString();
                ByteString recipient = named.or(
                                () -> MessageHeaders.ofRequest(message).map(RaftRpcRequestProto::getReplyId))
                        .orElse(self);
                refused = !recipient.equals(self);
                if (refused) {
                    call.close(refusal(self, recipient), new Metadata());
                } else {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }
}
