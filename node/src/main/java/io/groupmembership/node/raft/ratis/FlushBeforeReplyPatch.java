package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Flushes a vote, or a received snapshot, to the disk before another node learns of it. This happens between Ratis and
 * the network, because Ratis does not tell its state machine in time.
 */
final class FlushBeforeReplyPatch implements ServerInterceptor {
    private volatile @Nullable RaftServer server;

    /** Sets the server that replies; call it before the first reply. */
    void setServer(RaftServer replying) {
        server = replying;
    }

    RaftServer server() {
        return Objects.requireNonNull(server);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(
                new SimpleForwardingServerCall<Q, A>(call) {
                    @Override
                    public void sendMessage(A message) {
                        beforeReply(message);
                        super.sendMessage(message);
                    }
                },
                headers);
    }

    private void beforeReply(Object reply) {
        if (reply instanceof RequestVoteReplyProto vote) {
            hooks(vote.getServerReply().getRaftGroupId()).beforeVote();
        } else if (reply instanceof InstallSnapshotReplyProto part
                && part.getResult() == InstallSnapshotResult.SUCCESS) {
            hooks(part.getServerReply().getRaftGroupId()).beforeSnapshotIsConfirmed();
        }
    }

    TransportHooks hooks(RaftGroupIdProto group) {
        try {
            return TransportHooks.of(server().getDivision(RaftGroupId.valueOf(group.getId())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
