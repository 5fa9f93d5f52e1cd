package io.groupmembership.node.raft.ratis;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * Ends a node whose committed log differs from its leader's. Raft rules that out, so it proves a defect or a mixed-up
 * volume. Ratis only refuses such a request, and the node would go on with a state that nobody else has.
 *
 * <p>The caller must hold the division's lock, and must have checked the request's group, recipient and term.
 */
final class DivergenceCheck {
    private DivergenceCheck() {}

    static void check(RaftServer.Division division, AppendEntriesRequestProto request) {
        RaftRpcRequestProto from = request.getServerRequest();
        long committed = committedIndex(division);
        if (request.hasPreviousLog() && request.getPreviousLog().getIndex() <= committed) {
            compare(division, from, TermIndex.valueOf(request.getPreviousLog()));
        }
        for (LogEntryProto entry : request.getEntriesList()) {
            if (entry.getIndex() <= committed) {
                compare(division, from, TermIndex.valueOf(entry));
            }
        }
    }

    static void check(RaftServer.Division division, InstallSnapshotRequestProto chunk) {
        TermIndex last = TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex());
        if (last.getIndex() <= committedIndex(division)) {
            compare(division, chunk.getServerRequest(), last);
        }
    }

    /** Ratis forgets its commit index in a restart, and would then replace the entries that differ. */
    private static long committedIndex(RaftServer.Division division) {
        return Math.max(
                division.getRaftLog().getLastCommittedIndex(),
                TransportHooks.of(division).savedCommitIndex());
    }

    private static void compare(RaftServer.Division division, RaftRpcRequestProto from, TermIndex leaders) {
        long term = leaders.getTerm();
        long index = leaders.getIndex();
        // no entry has term 0: that is an empty field
        if (term == 0) {
            return;
        }
        Optional.ofNullable(division.getRaftLog().getTermIndex(index))
                .filter(own -> own.getTerm() != term && !isReplacedBySnapshot(division, index))
                .ifPresent(own -> TransportHooks.of(division)
                        .onDivergence(
                                RaftPeerId.valueOf(from.getRequestorId()),
                                "entry " + index + " is committed here with term " + own.getTerm()
                                        + ", but the leader has it with term " + term));
    }

    /** Whether the entry belongs to a log that does not lead up to the snapshot. This node has never applied it. */
    private static boolean isReplacedBySnapshot(RaftServer.Division division, long index) {
        SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
        return snapshot != null
                && index <= snapshot.getIndex()
                && !division.getRaftLog().contains(snapshot.getTermIndex());
    }
}
