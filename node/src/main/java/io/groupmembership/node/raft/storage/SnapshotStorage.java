package io.groupmembership.node.raft.storage;

import java.io.IOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Ratis's directory of snapshots, which also remembers that it is empty. Ratis asks for the latest snapshot several
 * times for each entry and heartbeat, and lists the directory each time until it finds one.
 */
public final class SnapshotStorage extends SimpleStateMachineStorage {
    private volatile boolean empty;
    private boolean cleanupDue;

    @Override
    public void init(RaftStorage storage) throws IOException {
        super.init(storage);
        empty = super.getLatestSnapshot() == null;
    }

    /** Forgets that the directory is empty. Call this before a snapshot is installed. */
    public void beforeInstall() {
        empty = false;
    }

    void add(SingleFileSnapshotInfo taken) {
        updateLatestSnapshot(taken);
        empty = false;
    }

    /** Lets the next cleanup run. Call it on the thread that applies entries, while no snapshot is being written. */
    public void allowCleanup() {
        cleanupDue = true;
    }

    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return empty ? null : super.getLatestSnapshot();
    }

    /**
     * Deletes old snapshots, but only after {@link #allowCleanup}, because Ratis calls this after each round of
     * entries.
     */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        if (cleanupDue) {
            cleanupDue = false;
            super.cleanupOldSnapshots(policy);
        }
    }
}
