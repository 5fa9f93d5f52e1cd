package io.groupmembership.node.raft.ratis;

import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Keeps a late chunk of a snapshot from changing a follower's configuration.
 *
 * <p>Ratis 3.3.1 adopts the configuration that comes with a chunk even if it refuses the chunk
 * ({@code SnapshotInstallationHandler.installSnapshotImpl}). A leader that was paused could thus put a follower back on
 * nodes that have been replaced since, and the old and the new nodes could both elect a leader.
 */
record StaleSnapshotPatch(Supplier<RaftServer> server) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // the result has the type of the original
            public void onMessage(Q message) {
                super.onMessage(
                        message instanceof InstallSnapshotRequestProto chunk && isStale(chunk)
                                ? (Q) chunk.toBuilder()
                                        .clearLastRaftConfigurationLogEntryProto()
                                        .build()
                                : message);
            }
        };
    }

    private boolean isStale(InstallSnapshotRequestProto chunk) {
        return Divisions.of(server.get(), chunk.getServerRequest())
                .filter(division -> isStale(chunk, division))
                .isPresent();
    }

    /** Returns whether the chunk's leader is deposed, or a later configuration is committed. */
    private static boolean isStale(InstallSnapshotRequestProto chunk, RaftServer.Division division) {
        long own = division.getRaftConf().getLogEntryIndex();
        return chunk.getLeaderTerm() < division.getInfo().getCurrentTerm()
                || (chunk.getLastRaftConfigurationLogEntryProto().getIndex() < own
                        && own <= division.getRaftLog().getLastCommittedIndex());
    }
}
