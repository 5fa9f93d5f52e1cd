package io.groupmembership.node.raft.ratis;

import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node that has missed a change of the nodes vote for a new one.
 *
 * <p>Raft decides a vote by term and log alone (Ongaro's dissertation, section 4.1). Ratis 3.3.1 first refuses every
 * candidate that the voter's configuration lacks ({@code VoteContext.checkConf}). If that vote is needed, no leader
 * ever sends the voter the newer configuration.
 *
 * <p>Such a refusal changes nothing, so this class decides again, but only if the candidate's log is ahead. A node that
 * was removed is behind all that know of its removal: they still ignore its term, and the leader tells it to shut down.
 */
final class UnknownCandidatePatch implements ServerInterceptor {
    private final Supplier<RaftServer> server;

    UnknownCandidatePatch(Supplier<RaftServer> server) {
        this.server = server;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Call<Q, A> replying = new Call<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(replying, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof RequestVoteRequestProto request) {
                    replying.voteRequest = request;
                }
                super.onMessage(message);
            }
        };
    }

    private final class Call<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private volatile @Nullable RequestVoteRequestProto voteRequest;

        private Call(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        @SuppressWarnings("unchecked") // the result has the type of the original
        public void sendMessage(A message) {
            RequestVoteRequestProto request = voteRequest;
            super.sendMessage(
                    request != null && message instanceof RequestVoteReplyProto reply
                            ? (A) Divisions.of(server.get(), request.getServerRequest())
                                    .map(division -> reconsiderVote(division, request, reply))
                                    .orElse(reply)
                            : message);
        }
    }

    private static RequestVoteReplyProto reconsiderVote(
            RaftServer.Division division, RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        RequestVoteReplyProto.Builder granted = reply.toBuilder();
        // Ratis holds this lock when it votes, or changes its term or role
        synchronized (division) {
            if (reply.getServerReply().getSuccess()
                    || division.getRaftConf().getCurrentPeers().stream()
                            .anyMatch(peer -> peer.getId().equals(candidate))
                    || !deservesVote(division, candidate, request)) {
                return reply;
            }
            if (!request.getPreVote()) {
                RatisInternals.vote(division, request.getCandidateTerm(), candidate);
            }
            granted.setTerm(division.getInfo().getCurrentTerm());
        }
        TransportHooks.of(division).beforeVote();
        granted.getServerReplyBuilder().setSuccess(true);
        return granted.build();
    }

    private static boolean deservesVote(
            RaftServer.Division division, RaftPeerId candidate, RequestVoteRequestProto request) {
        DivisionInfo info = division.getInfo();
        if (info.getLifeCycleState() != LifeCycle.State.RUNNING) {
            return false;
        }
        TermIndex last = RatisInternals.lastEntry(division);
        if (last != null && last.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) >= 0) {
            return false;
        }
        // a follower becomes a candidate when its leader falls silent
        boolean hasLeader = info.getLeaderId() != null && !info.isCandidate();
        if (request.getPreVote()) {
            return !hasLeader;
        }
        if (request.getCandidateTerm() != info.getCurrentTerm()) {
            return request.getCandidateTerm() > info.getCurrentTerm();
        }
        RaftPeerId votedFor = RatisInternals.votedFor(division);
        return !hasLeader && (votedFor == null || votedFor.equals(candidate));
    }
}
