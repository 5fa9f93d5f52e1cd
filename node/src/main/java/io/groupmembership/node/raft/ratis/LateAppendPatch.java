package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a node from appending or confirming a leader's entries after it has voted in a later term.
 *
 * <p>Ratis 3.3.1 checks the leader's term under the division's lock, but appends after releasing it. A vote in between
 * is decided by the log without these entries. The old leader then commits them, and the new one replaces them.
 */
final class LateAppendPatch {
    private LateAppendPatch() {}

    /** Handles a leader's request. */
    interface Handler<T> {
        /** @param isAccepted whether this node follows the request's leader; otherwise Ratis will refuse the request */
        T handle(boolean isAccepted) throws IOException;
    }

    /** Checks a leader's term, and handles its request, without a vote or another request in between. */
    static <T> T handle(RaftServer.Division division, long leaderTerm, Handler<T> handler) throws IOException {
        if (!RatisInternals.hasStarted(division)) {
            throw new ServerNotReadyException(division.getId() + " is starting");
        }
        synchronized (division) {
            return handler.handle(follow(division, leaderTerm));
        }
    }

    /**
     * Ends this node's own election or leadership, if the leader's term demands it. Ratis would do so too, but then
     * wait for the threads of that role. They may need the lock, and an election's thread ends only with its timeout.
     */
    private static boolean follow(RaftServer.Division division, long leaderTerm) {
        DivisionInfo info = division.getInfo();
        long lowestTerm = info.getCurrentTerm() + (info.isLeader() ? 1 : 0);
        if (leaderTerm < lowestTerm || !info.isAlive()) {
            return false;
        }
        if (info.isLeader() || info.isCandidate()) {
            RatisInternals.stepDown(division);
        }
        return true;
    }

    /** Turns a confirmation into a refusal if this node has reached a later term while it flushed the entries. */
    static AppendEntriesReplyProto refuseIfDeposed(
            RaftServer.Division division, AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        long term = division.getInfo().getCurrentTerm();
        if (reply.getResult() != AppendResult.SUCCESS || term <= request.getLeaderTerm()) {
            return reply;
        }
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .setResult(AppendResult.NOT_LEADER)
                .setTerm(term)
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }
}
