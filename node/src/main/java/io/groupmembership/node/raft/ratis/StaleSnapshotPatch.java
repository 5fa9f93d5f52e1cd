package io.groupmembership.node.raft.ratis;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a late chunk of a snapshot from changing a follower's configuration.
 *
 * <p>Ratis 3.3.1 adopts the configuration that comes with a chunk even if it refuses the chunk
 * ({@code SnapshotInstallationHandler.installSnapshotImpl}). A leader that was paused could thus put a follower back on
 * nodes that have been replaced since, and the old and the new nodes could both elect a leader.
 */
final class StaleSnapshotPatch {
    private StaleSnapshotPatch() {}

    /** Returns the chunk to pass to Ratis. The caller must hold the division's lock. */
    static InstallSnapshotRequestProto withoutStaleConfiguration(
            RaftServer.Division division, InstallSnapshotRequestProto chunk, boolean isAccepted) {
        return !isAccepted || isOutdated(division, chunk)
                ? chunk.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
                : chunk;
    }

    /** Whether the node already has the snapshot's entries, or a later configuration is committed. */
    private static boolean isOutdated(RaftServer.Division division, InstallSnapshotRequestProto chunk) {
        RaftLog log = division.getRaftLog();
        TermIndex last = TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex());
        long own = division.getRaftConf().getLogEntryIndex();
        return log.contains(last)
                || last.getIndex() <= log.getLastCommittedIndex()
                || (chunk.getLastRaftConfigurationLogEntryProto().getIndex() < own
                        && own <= log.getLastCommittedIndex());
    }
}
