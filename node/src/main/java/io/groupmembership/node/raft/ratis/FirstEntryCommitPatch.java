package io.groupmembership.node.raft.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Keeps a follower from committing a first entry that its leader does not have.
 *
 * <p>If a request names no previous entry, Ratis 3.3.1 commits one entry more than the request has ({@code
 * ServerImplUtils.effectiveCommitIndex}). So a heartbeat commits the first entry of a deposed leader. The follower then
 * refuses to replace that entry, and can't catch up from the log.
 */
final class FirstEntryCommitPatch implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // the result has the type of the original
            public void onMessage(Q message) {
                super.onMessage(
                        message instanceof AppendEntriesRequestProto request && !request.hasPreviousLog()
                                ? (Q) request.toBuilder()
                                        .setLeaderCommit(
                                                Math.min(request.getLeaderCommit(), request.getEntriesCount() - 1L))
                                        .build()
                                : message);
            }
        };
    }
}
