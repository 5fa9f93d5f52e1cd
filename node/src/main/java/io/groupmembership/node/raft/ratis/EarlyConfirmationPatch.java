package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a follower from relying on an entry before its flush.
 *
 * <p>Ratis 3.3.1 knows only the index up to which the log is flushed, so it takes an entry for flushed if the one that
 * it replaces was. It also confirms a repeated entry at once, and the log's first one as soon as it is written. All
 * these entries have an index that was used before, or 0. Their requests wait here for a flush. Other requests don't,
 * because they could then no longer share one.
 */
final class EarlyConfirmationPatch {
    /** Guarded by the division's lock. */
    private long highestUsedIndex;

    /** Until this completes, the log's flush index may still be that of replaced entries. */
    private volatile CompletableFuture<?> flush = CompletableFuture.completedFuture(null);

    /** Passes a request to Ratis. The caller must hold the division's lock. */
    CompletableFuture<AppendEntriesReplyProto> append(RaftServer.Division division, AppendEntriesRequestProto request)
            throws IOException {
        RaftLog log = division.getRaftLog();
        highestUsedIndex = Math.max(highestUsedIndex, log.getNextIndex() - 1);
        // a node records that its committed entries are on its disk, so they wait for the leader's next request
        AppendEntriesRequestProto safe = flush.isDone()
                ? request
                : request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
        CompletableFuture<AppendEntriesReplyProto> reply =
                division.getRaftServer().appendEntriesAsync(safe);
        if (request.getEntriesCount() == 0 || request.getEntries(0).getIndex() > highestUsedIndex) {
            return reply;
        }
        flush = RatisInternals.whenFlushed(log);
        return reply.thenCombine(flush, (confirmation, _) -> confirmation);
    }

    /** Whether the flush index may be too high. A leader would then count entries for itself that it has not flushed. */
    boolean isFlushPending() {
        return !flush.isDone();
    }
}
