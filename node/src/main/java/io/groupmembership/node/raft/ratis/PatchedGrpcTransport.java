package io.groupmembership.node.raft.ratis;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/**
 * Ratis's gRPC, with this package's workarounds. It keeps Raft's rules for appends ({@link PatchedServer}), flushes
 * data to the disk before others rely on it ({@link FlushBeforeReplyPatch}), sends entries and commits promptly ({@link PatchedAppender}), replaces dead
 * connections ({@link VoteReconnectPolicy}, {@link FollowerReconnectPolicy}), and keeps followers from getting lost
 * ({@link JoiningNodePatch}, {@link UnknownCandidatePatch}, {@link AppenderReplacement}).
 *
 * <p>Public, with a public constructor, because Ratis creates it by name.
 */
public final class PatchedGrpcTransport implements RpcType {
    @Override
    public String name() {
        return PatchedGrpcTransport.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        RatisInternals.resolve();
        FlushBeforeReplyPatch replies = new FlushBeforeReplyPatch();
        InboundTransfers transfers = new InboundTransfers();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> {
            // the pings free what a dead connection has left on the server
            NettyServerBuilder server = builder.keepAliveTime(1, TimeUnit.MINUTES)
                    .callExecutor(GrpcCallExecutors.INSTANCE)
                    .addTransportFilter(RaftConnections.FILTER)
                    .addStreamTracerFactory(transfers);
            NettyServerBuilder patched = types.contains(GrpcServices.Type.SERVER)
                    ? LogPositionService.addTo(
                            server.intercept(replies)
                                    .intercept(new JoiningNodePatch(replies::server))
                                    .intercept(new UnknownCandidatePatch(replies::server))
                                    .intercept(new FirstEntryCommitPatch())
                                    .intercept(new PartialSnapshotCleaner(replies::server)),
                            replies::server)
                    : server;
            return patched.intercept(new RecipientPatch(replies::server));
        });
        return new Factory(parameters, replies, transfers);
    }

    private static final class Factory extends GrpcFactory {
        private final FlushBeforeReplyPatch replies;
        private final InboundTransfers transfers;

        private Factory(Parameters parameters, FlushBeforeReplyPatch replies, InboundTransfers transfers) {
            super(parameters);
            this.replies = replies;
            this.transfers = transfers;
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            replies.setServer(server);
            PatchedServer patched = new PatchedServer(server);
            return new PatchedServerRpc(
                    (GrpcServicesImpl) super.newRaftServerRpc(patched.asServer()), patched, replies, transfers);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            return new PatchedAppender(server, state, follower);
        }
    }
}
