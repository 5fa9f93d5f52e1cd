package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;

/**
 * Wraps Ratis's connections to the other nodes. Flushes this node's own vote to the disk before it asks for votes, and
 * replaces connections that have been silent.
 */
public final class PatchedServerRpc implements GrpcServices {
    /** How long to wait for a vote, which includes a write to the disk of some milliseconds. */
    private static final Duration VOTE_TIMEOUT = Duration.ofSeconds(1);

    private final VoteReconnectPolicy votes = new VoteReconnectPolicy(VOTE_TIMEOUT);
    private final GrpcServicesImpl grpc;
    private final PatchedServer server;
    private final FlushBeforeReplyPatch replies;
    private final InboundTransfers transfers;

    PatchedServerRpc(
            GrpcServicesImpl grpc, PatchedServer server, FlushBeforeReplyPatch replies, InboundTransfers transfers) {
        this.grpc = grpc;
        this.server = server;
        this.replies = replies;
        this.transfers = transfers;
    }

    /** Returns the server with the patches of {@link PatchedServer}. */
    public RaftServer server() {
        return server.asServer();
    }

    /** Whether a part of a large message has arrived within the last second. */
    public boolean isReceiving() {
        return transfers.isActive();
    }

    /** Returns the wrapped service, which Ratis's own appenders need. */
    GrpcServicesImpl grpc() {
        return grpc;
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        TransportHooks node = replies.hooks(request.getServerRequest().getRaftGroupId());
        if (!node.isFitToLead()) {
            throw new IOException("this node makes no progress, so it asks for no votes");
        }
        if (server.confirmations().isFlushPending()) {
            throw new IOException("this node is still replacing entries, so it asks for no votes");
        }
        // a candidate has voted for itself
        node.beforeVote();
        RaftPeerId peer = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
        Optional<RaftServer.Division> division = Divisions.of(replies.server(), request.getServerRequest());
        division.ifPresent(ElectionLockPatch::install);
        // the short timeout of the first election is also how long a candidate waits for the answers
        division.ifPresent(RatisInternals::endFirstElection);
        int factor = division.map(ElectionTimeout::factor).orElse(1);
        boolean isSilent = votes.checkReconnect(peer, factor, node.startingNanos(), System.nanoTime());
        if (takeMisdirection(peer) || isSilent) {
            reconnect(peer);
        }
        RequestVoteReplyProto reply = grpc.requestVote(request);
        votes.onReply(peer);
        return reply.getShouldShutdown() && !node.shouldExitIfRemoved()
                ? reply.toBuilder().setShouldShutdown(false).build()
                : reply;
    }

    /** Returns the peers that did not answer this node's last request for votes. */
    public Set<RaftPeerId> silentVoters() {
        return votes.silentPeers();
    }

    /** Whether a connection to the peer has led to another one, since this was last asked. */
    boolean takeMisdirection(RaftPeerId peer) {
        return ReplierPatch.takeMisdirection(replies.server().getId(), peer);
    }

    /** Replaces the connection for all further requests. */
    public void reconnect(RaftPeerId peer) {
        // closing the old connection takes seconds if the other side is silent
        Thread.startVirtualThread(() -> grpc.getProxies().resetProxy(peer));
    }

    // ---- delegates to Ratis

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return grpc.startLeaderElection(request);
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        return grpc.appendEntries(request);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        return grpc.installSnapshot(request);
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return grpc.async();
    }

    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
        grpc.handleException(peer, failure, reconnect);
    }

    @Override
    public void notifyNotLeader(RaftGroupId group) {
        grpc.notifyNotLeader(group);
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        grpc.addRaftPeers(peers);
    }

    @Override
    public RpcType getRpcType() {
        return grpc.getRpcType();
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return grpc.getInetSocketAddress();
    }

    @Override
    public InetSocketAddress getClientServerAddress() {
        return grpc.getClientServerAddress();
    }

    @Override
    public InetSocketAddress getAdminServerAddress() {
        return grpc.getAdminServerAddress();
    }

    @Override
    public void start() throws IOException {
        for (RaftGroupId group : replies.server().getGroupIds()) {
            VoteWritePatch.install(replies.server().getDivision(group));
        }
        grpc.start();
    }

    @Override
    public void close() throws IOException {
        grpc.close();
    }
}
