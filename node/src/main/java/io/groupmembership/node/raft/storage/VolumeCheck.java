package io.groupmembership.node.raft.storage;

import io.groupmembership.node.raft.storage.LogSegment.Flaw;
import io.groupmembership.node.raft.storage.WatermarkFile.Watermark;
import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a volume before Ratis reads it, because Ratis silently accepts many kinds of damage: it drops unreadable data
 * at the end of an open segment, deletes a segment with a truncated header, continues without a missing
 * configuration, and starts empty if a snapshot's digest is damaged.
 *
 * <ol>
 *   <li>The vote must be no older than the peer's last recorded term.
 *   <li>The newest snapshot must be intact; or an older one, if the log has everything after it.
 *   <li>The log must continue from there without a gap. An unfinished write at the end is cut off; any other damage
 *       stops the start, unless a snapshot covers it.
 *   <li>The log must not end before the last entry that this peer is known to have had on its disk.
 *   <li>The configuration must be the recorded one, or a later one.
 *   <li>A log that ends before the snapshot does is deleted. Otherwise Ratis would append to it, and refuse every entry
 *       because of the gap.
 * </ol>
 *
 * Repairs use only what this volume itself proves, and never lose anything that was acknowledged.
 */
final class VolumeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeCheck.class);

    private final String nodeId;
    private final Path current;
    private final Path snapshots;
    private final Path temporary;
    private final Watermark watermark;

    /**
     * @param group the directory of the Raft group
     * @param watermark a position that the volume certainly had reached
     */
    VolumeCheck(String nodeId, Path group, Watermark watermark) {
        this.nodeId = nodeId;
        this.current = group.resolve("current");
        this.snapshots = group.resolve("sm");
        this.temporary = group.resolve("tmp");
        this.watermark = watermark;
    }

    /**
     * @return the segments that remain
     * @throws DamagedDataException if the node must not start; the message says what to do
     */
    List<LogSegment> run() throws IOException {
        VoteFile vote = checkVote();
        FileUtils.deleteFully(temporary);
        finishInstallation();
        SnapshotFile.deleteLeftovers(snapshots);
        List<LogSegment> log = LogSegment.readAll(current, _ -> {});
        long snapshotIndex = repairSnapshots(log);
        log = deleteCoveredDamage(log, snapshotIndex);
        checkContinuity(log, snapshotIndex);
        truncateTornWrite(log);
        long last = log.isEmpty()
                ? snapshotIndex
                : Math.max(snapshotIndex, log.getLast().lastIndex());
        if (last < watermark.index()) {
            throw damaged("the log in " + current + " ends at entry " + last + ", but this node had entry "
                    + watermark.index() + " on its disk: its end is missing");
        }
        for (LogSegment segment : log) {
            if (segment.lastTerm() > vote.term()) {
                throw damaged(current.resolve(VoteFile.NAME) + " says term " + vote.term() + ", and the log has term "
                        + segment.lastTerm() + ": it is not what this node had written");
            }
        }
        new ConfigurationFile(current).checkOrRepair(watermark, log, snapshotIndex, this::damaged);
        if (!log.isEmpty() && log.getLast().lastIndex() < snapshotIndex) {
            delete(log, snapshotIndex);
            return List.of();
        }
        if (!log.isEmpty()) {
            // Ratis takes all that it reads for flushed, but the process may have died between a write and its sync
            DurableFile.sync(log.getLast().file());
        }
        return log;
    }

    private DamagedDataException damaged(String what) {
        return new DamagedDataException(what + ". " + RaftVolume.advice(nodeId));
    }

    // ---- the vote

    private VoteFile checkVote() throws IOException {
        Path file = current.resolve(VoteFile.NAME);
        VoteFile vote =
                VoteFile.read(file).orElseThrow(() -> damaged(file + " can't be read: this node's vote is unknown"));
        boolean older = vote.term() < watermark.term();
        boolean another = vote.term() == watermark.term()
                && !watermark.votedFor().isEmpty()
                && !watermark.votedFor().equals(vote.votedFor());
        if (older || another) {
            throw damaged(file + " says term " + vote.term() + " and a vote for '" + vote.votedFor()
                    + "', but this node had voted for '" + watermark.votedFor() + "' in term " + watermark.term());
        }
        return vote;
    }

    // ---- the snapshot

    /**
     * Cleans up after an interrupted installation. Ratis installs a received snapshot in three steps: it moves the
     * directory of snapshots aside, moves the new one into its place, and deletes the old one. The process may have
     * died between them.
     */
    private void finishInstallation() throws IOException {
        try (DirectoryStream<Path> aside = Files.newDirectoryStream(snapshots.resolveSibling("."), "sm.tmp*")) {
            for (Path old : aside) {
                if (Files.exists(snapshots)) {
                    FileUtils.deleteFully(old);
                } else {
                    Files.move(old, snapshots);
                }
            }
        }
    }

    /** Moves damaged snapshots aside. Returns the index of the newest intact snapshot, -1 if there is none. */
    private long repairSnapshots(List<LogSegment> log) throws IOException {
        List<SnapshotFile> flawed = new ArrayList<>();
        String what = "";
        for (SnapshotFile snapshot : SnapshotFile.all(snapshots)) {
            Optional<String> flaw = snapshot.flaw();
            if (flaw.isEmpty()) {
                if (!flawed.isEmpty()
                        && !covers(log, snapshot.index(), flawed.getFirst().index())) {
                    break;
                }
                for (SnapshotFile other : flawed) {
                    LOG.warn(
                            "{} is damaged and was moved aside: {} and the log after it have all of its data",
                            other.file(),
                            snapshot.file());
                    other.moveAside();
                }
                repairOlderSnapshots(snapshot.index());
                snapshot.repairDigest();
                return snapshot.index();
            }
            flawed.add(snapshot);
            what = what.isEmpty() ? flaw.get() : what;
        }
        if (flawed.isEmpty()) {
            return -1;
        }
        if (covers(log, -1, flawed.getFirst().index())) {
            for (SnapshotFile other : flawed) {
                LOG.warn("{} is damaged and was moved aside: the log has all of its data", other.file());
                other.moveAside();
            }
            return -1;
        }
        throw damaged("the snapshot " + flawed.getFirst().file() + " is damaged (" + what
                + "), and the log begins after all others");
    }

    /** Repairs older snapshots or moves them aside, so that Ratis does not fail on them. */
    private void repairOlderSnapshots(long newest) throws IOException {
        for (SnapshotFile snapshot : SnapshotFile.all(snapshots)) {
            if (snapshot.index() < newest) {
                if (snapshot.flaw().isEmpty()) {
                    snapshot.repairDigest();
                } else {
                    snapshot.moveAside();
                }
            }
        }
    }

    /** Whether the log has every entry after one index, up to another. */
    private static boolean covers(List<LogSegment> log, long after, long to) {
        long next = after + 1;
        for (LogSegment segment : log) {
            if (segment.start() <= next && (segment.flaw() == Flaw.NONE || segment.lastIndex() >= to)) {
                next = Math.max(next, segment.lastIndex() + 1);
            }
        }
        return next > to;
    }

    // ---- the log

    /** Deletes damaged closed segments that a snapshot covers, and everything before them. */
    private static List<LogSegment> deleteCoveredDamage(List<LogSegment> log, long snapshotIndex) throws IOException {
        int keptFrom = 0;
        for (int i = 0; i < log.size(); i++) {
            LogSegment segment = log.get(i);
            boolean gapAfter = i + 1 < log.size() && log.get(i + 1).start() != segment.end() + 1;
            boolean covered = !segment.isOpen() && segment.end() <= snapshotIndex;
            if (covered && (segment.flaw() == Flaw.DAMAGED || gapAfter) && startsBy(log, i + 1, snapshotIndex + 1)) {
                keptFrom = i + 1;
            }
        }
        delete(log.subList(0, keptFrom), snapshotIndex);
        return log.subList(keptFrom, log.size());
    }

    private static void delete(List<LogSegment> log, long snapshotIndex) throws IOException {
        for (LogSegment segment : log) {
            LOG.warn("{} was deleted: the snapshot at entry {} has all of its data", segment.file(), snapshotIndex);
            Files.delete(segment.file());
        }
    }

    private static boolean startsBy(List<LogSegment> log, int at, long index) {
        return at == log.size() || log.get(at).start() <= index;
    }

    private void checkContinuity(List<LogSegment> log, long snapshotIndex) throws DamagedDataException {
        long next = snapshotIndex + 1;
        for (int i = 0; i < log.size(); i++) {
            LogSegment segment = log.get(i);
            boolean isLast = i == log.size() - 1;
            if (i == 0 ? segment.start() > next : segment.start() != next) {
                throw damaged(
                        "the log in " + current + " lacks the entries from " + next + " to " + (segment.start() - 1));
            }
            if (segment.flaw() == Flaw.DAMAGED || (segment.flaw() == Flaw.TORN && !isLast)) {
                throw damaged("the log segment " + segment.file() + " is damaged after entry " + segment.lastIndex());
            }
            next = segment.lastIndex() + 1;
        }
    }

    /** Cuts off an unfinished write, which was never acknowledged. */
    private static void truncateTornWrite(List<LogSegment> log) throws IOException {
        if (log.isEmpty() || log.getLast().flaw() != Flaw.TORN) {
            return;
        }
        LogSegment last = log.getLast();
        LOG.warn("{} ended with an unfinished write after entry {}, which was cut off", last.file(), last.lastIndex());
        try (FileChannel channel = FileChannel.open(last.file(), StandardOpenOption.WRITE)) {
            channel.truncate(last.intactBytes());
            channel.force(true);
        }
        DurableFile.sync(last.file().resolveSibling("."));
    }
}
