package io.groupmembership.node.raft.ratis;

import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.TimeDuration;

/**
 * Prepares a follower for the last chunk of a snapshot. Ratis 3.3.1 assumes that the log is idle and ends before the
 * snapshot does ({@code SegmentedRaftLog.onSnapshotInstalled}), and saves the configuration too late.
 *
 * <ol>
 *   <li>Queued writes must finish. Ratis would drop them, and never answer their requests.
 *   <li>A log that has the snapshot's last entry needs no snapshot, so it is only committed up to there. Ratis would
 *       keep the later entries, but fail at the next one.
 *   <li>A log that has another entry there is cut off, so that Ratis deletes it. Otherwise a deposed leader's entries
 *       would count as committed, and this node could later send them to others.
 *   <li>The configuration is saved first. If the snapshot has only one chunk, a failure in between would leave the new
 *       state with the old peers.
 * </ol>
 */
final class SnapshotInstallationPatch {
    private static final TimeDuration TIMEOUT = TimeDuration.valueOf(10, TimeUnit.SECONDS);

    private SnapshotInstallationPatch() {}

    /**
     * The caller must hold the division's lock, so that no entry can arrive before
     * the installation. An exception refuses the snapshot, and the leader tries again.
     */
    static void prepare(RaftServer.Division division, InstallSnapshotRequestProto chunk) throws IOException {
        if (!chunk.getSnapshotChunk().getDone()) {
            return;
        }
        TermIndex last = TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex());
        RaftLog log = division.getRaftLog();
        awaitQueuedWrites(log);
        if (log.contains(last) || log.getLastCommittedIndex() >= last.getIndex()) {
            var _ = log.updateCommitIndex(last.getIndex(), last.getTerm(), false);
            // Ratis now answers that it has the snapshot
            return;
        }
        if (log.getNextIndex() > last.getIndex()) {
            // the earlier entries may be committed, so they must stay until the snapshot is in place
            var _ = log.truncate(last.getIndex());
            awaitQueuedWrites(log);
        }
        if (chunk.hasLastRaftConfigurationLogEntryProto()) {
            saveConfiguration(division, chunk);
        }
    }

    private static void awaitQueuedWrites(RaftLog log) throws IOException {
        IOUtils.getFromFuture(RatisInternals.whenFlushed(log), () -> "the log's queued writes", TIMEOUT);
    }

    private static void saveConfiguration(RaftServer.Division division, InstallSnapshotRequestProto chunk)
            throws IOException {
        RaftStorage storage = division.getRaftStorage();
        ((RaftStorageImpl) storage).writeRaftConfiguration(chunk.getLastRaftConfigurationLogEntryProto());
        DurableFile.sync(storage.getStorageDir().getCurrentDir().toPath());
    }
}
