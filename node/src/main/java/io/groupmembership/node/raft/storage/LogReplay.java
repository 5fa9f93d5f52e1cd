package io.groupmembership.node.raft.storage;

import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.format.EntryCodec;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SnapshotCodec;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Rebuilds the state from a volume's snapshot and log, without starting Raft or writing anything. Every entry is
 * applied, committed or not, because the volume does not record exactly which ones are.
 */
final class LogReplay {
    private final MembershipState state;
    private long lastTerm;
    private long lastIndex;
    private boolean complete = true;

    private LogReplay(MembershipState state, long lastTerm, long lastIndex) {
        this.state = state;
        this.lastTerm = lastTerm;
        this.lastIndex = lastIndex;
    }

    /**
     * Loads the newest intact snapshot, and applies the entries after it, up to the first gap or damage.
     *
     * @param group the directory of the Raft group
     */
    static LogReplay replay(Path group, UUID clusterId) throws IOException {
        List<SnapshotFile> snapshots = SnapshotFile.all(group.resolve("sm"));
        LogReplay log = load(newestIntact(snapshots), clusterId);
        for (LogSegment segment : LogSegment.readAll(group.resolve("current"), log::apply)) {
            boolean covered = !segment.isOpen() && segment.end() <= log.lastIndex;
            log.complete &=
                    covered || (segment.flaw() != LogSegment.Flaw.DAMAGED && segment.lastIndex() <= log.lastIndex);
        }
        log.complete &= snapshots.isEmpty() || snapshots.getFirst().index() <= log.lastIndex;
        return log;
    }

    private static Optional<SnapshotFile> newestIntact(List<SnapshotFile> snapshots) throws IOException {
        for (SnapshotFile snapshot : snapshots) {
            if (snapshot.flaw().isEmpty()) {
                return Optional.of(snapshot);
            }
        }
        return Optional.empty();
    }

    private static LogReplay load(Optional<SnapshotFile> found, UUID clusterId) throws IOException {
        if (found.isEmpty()) {
            return new LogReplay(new MembershipState(clusterId), -1, -1);
        }
        SnapshotFile snapshot = found.get();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(snapshot.file()), 1 << 16)) {
            return new LogReplay(
                    SnapshotCodec.read(in, Files.size(snapshot.file()), clusterId), snapshot.term(), snapshot.index());
        }
    }

    private void apply(LogEntryProto entry) {
        if (entry.getIndex() != lastIndex + 1) {
            return;
        }
        if (entry.hasStateMachineLogEntry()) {
            byte[] data = entry.getStateMachineLogEntry().getLogData().toByteArray();
            var _ = state.apply(EntryCodec.decode(data), entry.getIndex(), EventSink.NONE);
        }
        lastTerm = entry.getTerm();
        lastIndex = entry.getIndex();
    }

    MembershipState state() {
        return state;
    }

    long lastTerm() {
        return lastTerm;
    }

    /** Returns the index of the last applied entry; -1 if there is none. */
    long lastIndex() {
        return lastIndex;
    }

    /** Returns false if damage or a gap has kept later entries out of the state. */
    boolean isComplete() {
        return complete;
    }
}
