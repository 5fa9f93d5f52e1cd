package io.groupmembership.node.raft.ratis;

import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.LifeCycle;

/**
 * Starts a joining node's election timer exactly when the node receives the configuration that admits it.
 *
 * <p>In Ratis 3.3.1, the first request that is not marked as initializing starts the timer, and lets the node vote.
 * That can be too early, because a heartbeat can overtake the configuration. If the timer then expires, the node
 * assumes that it was removed, and shuts down ({@code LeaderElection.Result.NOT_IN_CONF}). It can also be too late:
 * the configuration may still be marked, and the leader may fail after it. In both cases, the others count on a node
 * that does not vote.
 *
 * <p>If that leaves them without a majority, no leader ever sends the configuration. So a request for this node's vote
 * lets it vote too, as Raft requires: the candidate has proved that it counts on this node. The node does not stand for
 * election itself until it is admitted, and stops doing so if the next leader replaces that entry.
 */
final class JoiningNodePatch implements ServerInterceptor {
    private final Supplier<RaftServer> server;

    JoiningNodePatch(Supplier<RaftServer> server) {
        this.server = server;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // the result has the type of the original
            public void onMessage(Q message) {
                if (message instanceof RequestVoteRequestProto request) {
                    Divisions.of(server.get(), request.getServerRequest())
                            .ifPresent(JoiningNodePatch.this::startVoting);
                }
                super.onMessage(
                        message instanceof AppendEntriesRequestProto request
                                ? (Q) withInitializingFlag(request)
                                : message);
            }
        };
    }

    private void startVoting(RaftServer.Division division) {
        if (!isStarting(division)) {
            return;
        }
        // Ratis holds this lock when an append starts the node
        synchronized (division) {
            if (isStarting(division)) {
                RatisInternals.pauseElections(division, !isInConfiguration(division));
                RatisInternals.startAsFollower(division);
            }
        }
    }

    /** Call this after each of a leader's requests, while still holding the division's lock. */
    static void standOnlyIfAdmitted(RaftServer.Division division) {
        boolean isIn = isInConfiguration(division);
        // a peer that was removed shuts down at its next election
        if (isIn || TransportHooks.of(division).isJoining()) {
            RatisInternals.pauseElections(division, !isIn);
        }
    }

    private static boolean isInConfiguration(RaftServer.Division division) {
        return division.getRaftConf().getPeer(division.getId()) != null;
    }

    private static boolean isStarting(RaftServer.Division division) {
        return division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING;
    }

    private AppendEntriesRequestProto withInitializingFlag(AppendEntriesRequestProto request) {
        return Divisions.of(server.get(), request.getServerRequest())
                .filter(JoiningNodePatch::isStarting)
                .map(division -> request.toBuilder()
                        .setInitializing(!isAdmitted(division, request))
                        .build())
                .orElse(request);
    }

    /** Whether this node is in its configuration once it has handled the request. */
    private static boolean isAdmitted(RaftServer.Division division, AppendEntriesRequestProto request) {
        RaftConfiguration configuration = request.getEntriesList().reversed().stream()
                .filter(LogEntryProto::hasConfigurationEntry)
                .findFirst()
                .filter(_ -> !request.hasPreviousLog()
                        || division.getRaftLog().contains(TermIndex.valueOf(request.getPreviousLog())))
                .map(LogProtoUtils::toRaftConfiguration)
                .orElseGet(division::getRaftConf);
        return configuration.getPeer(division.getId()) != null;
    }
}
