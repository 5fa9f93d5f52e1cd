package io.groupmembership.node.raft.ratis;

import io.groupmembership.node.raft.storage.LogSegment;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;

/**
 * Bounds the bytes of log that stay after a snapshot. Ratis can only keep a number of entries for slow followers, and a
 * thousand large entries fill a volume.
 */
public final class LogPurge {
    private LogPurge() {}

    /** Deletes the segments that the snapshot covers, except those within the newest bytes of the log. */
    public static void keepAtMost(long bytes, RaftServer.Division division, long snapshotIndex) throws IOException {
        long kept = 0;
        Path current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        // Ratis's own listing deletes an empty open segment, even one that the log's writer has just created
        for (LogSegment.SegmentName segment : LogSegment.names(current).reversed()) {
            // 0 if Ratis has just renamed the open segment
            kept += segment.file().toFile().length();
            if (kept > bytes && segment.end() >= 0) {
                RatisInternals.purge(division.getRaftLog(), Math.min(segment.end(), snapshotIndex));
                return;
            }
        }
    }
}
