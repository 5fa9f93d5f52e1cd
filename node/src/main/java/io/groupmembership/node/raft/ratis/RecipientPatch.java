package io.groupmembership.node.raft.ratis;

import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses entries and snapshots that are meant for another peer. Ratis 3.3.0 checks only their group. So a new peer at
 * the address of an old one would acknowledge them in the old one's name, and the leader could admit a peer that no
 * longer exists.
 */
final class RecipientPatch implements ServerInterceptor {
    private final Supplier<RaftServer> server;

    RecipientPatch(Supplier<RaftServer> server) {
        this.server = server;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                if (refused) {
                    return;
                }
                RaftPeerId self = server.get().getId();
                ByteString recipient = switch (message) {
                    case AppendEntriesRequestProto entries ->
                        entries.getServerRequest().getReplyId();
                    case InstallSnapshotRequestProto chunk ->
                        chunk.getServerRequest().getReplyId();
                    default -> self.toByteString();
                };
                refused = !recipient.equals(self.toByteString());
                if (refused) {
                    String reason = "this node is " + self + ", not " + recipient.toStringUtf8();
                    call.close(Status.UNAVAILABLE.withDescription(reason), new Metadata());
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
