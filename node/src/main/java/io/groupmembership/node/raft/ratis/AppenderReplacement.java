package io.groupmembership.node.raft.ratis;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a failed log appender, so that Ratis's own faulty restart never runs.
 *
 * <p>An appender can fail in normal operation, for example if an answer changes the next index while it builds a
 * request. Ratis 3.3.1 ({@code LeaderStateImpl.restart}) can then lose the follower until the leader changes:
 *
 * <ul>
 *   <li>A joining node gets no new appender. Ratis concludes that nobody has to catch up any more, and admits it.
 *   <li>Any other node is treated as joining from then on, and loses its appender if a configuration change fails.
 * </ul>
 */
final class AppenderReplacement {
    private static final Logger LOG = LoggerFactory.getLogger(AppenderReplacement.class);

    private AppenderReplacement() {}

    /** Replaces the appender in the background. */
    static void replace(LogAppender failed, Exception cause) {
        LOG.warn("replacing the appender of {}, which failed: {}", failed.getFollowerId(), cause.toString());
        // a leader that steps down holds the lock while it waits for its appenders
        Thread.startVirtualThread(() -> {
            // Ratis holds this lock while it decides whether to admit a node
            synchronized (failed.getServer()) {
                if (RatisInternals.isInUse(failed)) {
                    replaceNow(failed);
                }
            }
        });
    }

    private static void replaceNow(LogAppender failed) {
        RaftServer.Division division = failed.getServer();
        boolean admitted = division.getRaftConf().getPeer(failed.getFollowerId()) != null;
        long nextIndex;
        try {
            nextIndex = admitted ? division.getRaftLog().getNextIndex() : RaftLog.LEAST_VALID_LOG_INDEX;
        } catch (IllegalStateException _) {
            return; // this node stops, and Ratis has closed the log without taking the lock
        }
        RatisInternals.remove(failed);
        RatisInternals.startAppender(
                failed.getLeaderState(), failed.getFollower().getPeer(), nextIndex, admitted);
    }
}
