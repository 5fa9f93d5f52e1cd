package io.groupmembership.node.raft.storage;

import io.groupmembership.node.raft.replica.StateHolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a snapshot whenever the log has grown enough, or the last one is old. Only the thread that applies entries may call it.
 *
 * <p>That thread copies the state into a file, and goes on. Another one flushes the file and computes its digest, which
 * takes most of the time: a leader that applies nothing for seconds renews no node's lease.
 */
public final class Snapshotter {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshotter.class);

    /** How many entries to wait before a retry. A failure may last, and each attempt writes the whole state. */
    private static final int ENTRIES_AFTER_FAILURE = 100;

    /** How far the log may grow after a snapshot. A restarted node replays all of that, while its code is still slow. */
    public record Thresholds(long entries, long bytes, long nanos) {}

    private final StateHolder holder;
    private final SnapshotStorage storage;
    private final Thresholds thresholds;
    private final LongSupplier clockNanos;
    private long dueAtNanos;
    private long dueAtIndex;
    private long bytes;

    /** Completes with the index of the snapshot once it is durable, or empty if it has failed. */
    private @Nullable CompletableFuture<OptionalLong> finishing;

    public Snapshotter(StateHolder holder, SnapshotStorage storage, Thresholds thresholds, LongSupplier clockNanos) {
        this.holder = holder;
        this.storage = storage;
        this.thresholds = thresholds;
        this.clockNanos = clockNanos;
        resetAt(-1);
    }

    /**
     * Restarts the count at a snapshot that was taken or loaded. One that is still being finished is older, and is
     * ignored.
     */
    public void resetAt(long index) {
        dueAtIndex = index + thresholds.entries;
        dueAtNanos = clockNanos.getAsLong() + thresholds.nanos;
        bytes = 0;
        finishing = null;
    }

    public void onApplied(int entryBytes) {
        bytes += entryBytes;
    }

    /** Starts a snapshot if one is due. Returns the index of one that has become durable since the last call. */
    public OptionalLong poll(TermIndex applied) {
        if (finishing == null
                && (applied.getIndex() >= dueAtIndex
                        || bytes > thresholds.bytes
                        || clockNanos.getAsLong() - dueAtNanos >= 0)) {
            begin(applied);
        }
        return finishing != null && finishing.isDone() ? await(applied) : OptionalLong.empty();
    }

    /** Takes a snapshot, and waits until it is durable. */
    public OptionalLong takeNow(TermIndex applied) {
        OptionalLong earlier = await(applied);
        if (earlier.equals(OptionalLong.of(applied.getIndex()))) {
            return earlier;
        }
        begin(applied);
        return await(applied);
    }

    private OptionalLong await(TermIndex applied) {
        if (finishing == null) {
            return OptionalLong.empty();
        }
        OptionalLong index = finishing.join();
        finishing = null;
        if (index.isEmpty()) {
            dueAtIndex = Math.min(dueAtIndex, applied.getIndex() + ENTRIES_AFTER_FAILURE);
        }
        return index;
    }

    private void begin(TermIndex applied) {
        resetAt(applied.getIndex());
        holder.notifySnapshotStart();
        SnapshotFile snapshot = new SnapshotFile(
                storage.getSnapshotFile(applied.getTerm(), applied.getIndex()).toPath(),
                applied.getTerm(),
                applied.getIndex());
        finishing = holder.read(state -> {
                    try {
                        snapshot.writeTemporary(state);
                        return CompletableFuture.completedFuture(snapshot);
                    } catch (IOException e) {
                        return CompletableFuture.<SnapshotFile>failedFuture(e);
                    }
                })
                .thenApplyAsync(
                        this::finish, Thread.ofPlatform().name("snapshot").daemon()::start)
                .exceptionally(failure -> {
                    LOG.error("could not take the snapshot {}: {}", snapshot.file(), failure.getMessage());
                    return OptionalLong.empty();
                });
    }

    private OptionalLong finish(SnapshotFile snapshot) {
        try {
            FileInfo file = new FileInfo(snapshot.file(), snapshot.commitTemporary());
            storage.add(new SingleFileSnapshotInfo(file, snapshot.term(), snapshot.index()));
            return OptionalLong.of(snapshot.index());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
