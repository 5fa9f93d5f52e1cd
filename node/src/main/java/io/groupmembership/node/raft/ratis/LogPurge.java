package io.groupmembership.node.raft.ratis;

import java.io.File;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;

/**
 * Bounds the bytes of log that stay after a snapshot. Ratis can only keep a number of entries for slow followers, and a
 * thousand large entries fill a volume.
 */
public final class LogPurge {
    private static final Pattern CLOSED = Pattern.compile("log_\\d+-(\\d+)");

    private LogPurge() {}

    /** Deletes the segments that the snapshot covers, except those within the newest bytes of the log. */
    public static void keepAtMost(long bytes, RaftServer.Division division, long snapshotIndex) throws IOException {
        long kept = 0;
        for (LogSegmentPath segment :
                LogSegmentPath.getLogSegmentPaths(division.getRaftStorage()).reversed()) {
            File file = segment.getPath().toFile();
            // 0 if Ratis has just renamed the open segment
            kept += file.length();
            Matcher closed = CLOSED.matcher(file.getName());
            if (kept > bytes && closed.matches()) {
                RatisInternals.purge(division.getRaftLog(), Math.min(Long.parseLong(closed.group(1)), snapshotIndex));
                return;
            }
        }
    }
}
