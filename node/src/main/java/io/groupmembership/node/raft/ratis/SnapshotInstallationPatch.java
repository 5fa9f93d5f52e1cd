package io.groupmembership.node.raft.ratis;

import io.groupmembership.node.identity.DurableFile;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Prepares a follower for a snapshot that has arrived completely. Ratis 3.3.1 assumes that the log is idle and ends
 * before the snapshot does ({@code SegmentedRaftLog.onSnapshotInstalled}), and saves the configuration too late.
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
public final class SnapshotInstallationPatch implements ServerInterceptor {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

    /** The chunk that Ratis is handling on this thread. It does not pass it to the state machine. */
    private static final ScopedValue<InstallSnapshotRequestProto> CHUNK = ScopedValue.newInstance();

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof InstallSnapshotRequestProto chunk) {
                    ScopedValue.where(CHUNK, chunk).run(() -> super.onMessage(message));
                } else {
                    super.onMessage(message);
                }
            }
        };
    }

    /**
     * Call this when Ratis pauses the state machine. It then holds the division's lock, so no entry can arrive before
     * the installation. An exception refuses the snapshot, and the leader tries again.
     */
    public static void prepare(RaftServer.Division division) throws IOException {
        InstallSnapshotRequestProto chunk = CHUNK.get();
        TermIndex last = TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex());
        RaftLog log = division.getRaftLog();
        awaitQueuedWrites(log);
        if (log.contains(last)) {
            var _ = log.updateCommitIndex(last.getIndex(), last.getTerm(), false);
            throw new IOException("the log already has the entries of this snapshot");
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
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        // the flush index alone could still refer to entries whose truncation is queued
        while (RatisInternals.hasQueuedWrites(log) || log.getFlushIndex() != log.getNextIndex() - 1) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("the log is still being written");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static void saveConfiguration(RaftServer.Division division, InstallSnapshotRequestProto chunk)
            throws IOException {
        RaftStorage storage = division.getRaftStorage();
        ((RaftStorageImpl) storage).writeRaftConfiguration(chunk.getLastRaftConfigurationLogEntryProto());
        DurableFile.sync(storage.getStorageDir().getCurrentDir().toPath());
    }
}
