package io.groupmembership.node.raft.storage;

import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.raft.storage.WatermarkFile.Watermark;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the volume of a peer, before and while Raft uses it. If Ratis finds no storage, it creates an empty one. A
 * peer that has lost its storage must not start like that: it could vote twice in a term, or elect a leader without
 * entries that the peer had acknowledged.
 *
 * <p>{@code raft.started} records that Raft has started here, and {@code raft.reached} holds its {@link WatermarkFile
 * watermark}. If one of them is lost, the other shows it.
 */
public final class RaftVolume {
    /** The directory in which Ratis keeps its groups, inside the data directory. */
    public static final String STORAGE = VolumeIdentity.STORAGE_NAME;

    private static final Logger LOG = LoggerFactory.getLogger(RaftVolume.class);
    private static final String STARTED = "raft.started";

    /** What {@code raft.started} contains if {@code raft.reached} was written too. Older releases left it empty. */
    private static final String WITH_WATERMARK = "2\n";

    private final NodeIdentity identity;
    private final Path started;
    private final Path group;
    private final Path current;
    private final WatermarkFile watermarkFile;
    private volatile Watermark last;
    private Optional<LogSegment.OpenSegment> openSegment = Optional.empty();

    /** @param storage the directory in which Ratis keeps its groups */
    public RaftVolume(NodeIdentity identity, Path storage) {
        this.identity = identity;
        this.started = identity.dataDirectory().resolve(STARTED);
        this.group = storage.resolve(identity.groupId().toString());
        this.current = group.resolve("current");
        this.watermarkFile = new WatermarkFile(identity.dataDirectory());
        this.last = Watermark.initial(identity.self().peerId());
    }

    /**
     * @throws InvalidSetupException if the volume belongs to another peer, or its Raft storage is gone
     * @throws DamagedDataException if data is missing or damaged
     */
    public void beforeStart() throws IOException {
        Optional<Watermark> before = readWatermark();
        before.ifPresent(this::refuseOtherPeer);
        last = before.orElse(last);
        if (Files.exists(current.resolve(VoteFile.NAME))) {
            List<LogSegment> log = new VolumeCheck(identity.nodeId(), group, last).run();
            DurableFile.deleteLeftovers(current);
            new AddressMigration(identity, group).migrateOrWarn(log);
            // a new address changes the watermark
            last = readWatermark().orElse(last);
        } else if (Files.exists(started) || last.index() >= 0 || last.term() > 0) {
            throw new InvalidSetupException("the Raft log of this node is gone: " + current.resolve(VoteFile.NAME)
                    + " does not exist, although the node had started before. Restore the data directory. "
                    + advice(identity.nodeId()));
        }
        DurableFile.deleteLeftovers(identity.dataDirectory());
        if (!watermarkFile.exists()) {
            watermarkFile.create(last);
        }
        if (!Files.exists(current.resolve(VoteFile.NAME)) && identity.restored().isPresent()) {
            new BackupImport(identity, identity.restored().get(), group).run();
        }
    }

    /** Reads the watermark; empty if the volume is new, or from a release without watermarks. */
    private Optional<Watermark> readWatermark() throws IOException {
        if (watermarkFile.exists()) {
            return Optional.of(
                    watermarkFile.read().orElseThrow(() -> unverifiable(watermarkFile.path() + " is damaged")));
        }
        boolean voted = Files.exists(current.resolve(VoteFile.NAME));
        if (voted && !Files.exists(started)) {
            throw unverifiable(started + " and " + watermarkFile.path() + " are gone");
        }
        if (voted && Files.size(started) > 0) {
            throw unverifiable(watermarkFile.path() + " is gone");
        }
        return Optional.empty();
    }

    private DamagedDataException unverifiable(String what) {
        return new DamagedDataException(
                what + ": the log may be incomplete, and that can't be checked. " + advice(identity.nodeId()));
    }

    private void refuseOtherPeer(Watermark before) {
        if (!before.peerId().equals(identity.self().peerId())) {
            throw new InvalidSetupException("the Raft log in " + identity.dataDirectory() + " belongs to "
                    + before.peerId() + ", but this node is " + identity.self().peerId()
                    + ": point the node at its own data directory");
        }
    }

    public void afterStart() throws IOException {
        if (!Files.exists(started) || Files.size(started) != WITH_WATERMARK.length()) {
            DurableFile.replace(started, WITH_WATERMARK.getBytes(StandardCharsets.US_ASCII));
        }
        BackupImport.deleteInputFiles(identity);
    }

    /**
     * Describes a file that the next start needs, but that is gone. Ratis keeps its files open, so it goes on writing
     * to deleted ones. It also renames some, so a single check can be wrong.
     */
    public synchronized Optional<String> findMissingFile() {
        Path data = identity.dataDirectory();
        Path own = data.resolve(identity.volume().isPresent() ? VolumeMetadata.FILE_NAME : VolumeIdentity.FILE_NAME);
        Optional<Path> gone = Stream.of(data, own, current.resolve(VoteFile.NAME), watermarkFile.path())
                .filter(Files::notExists)
                .findFirst();
        if (gone.isPresent()) {
            return Optional.of(gone.get() + " is gone");
        }
        try {
            long snapshot = SnapshotFile.all(group.resolve("sm")).stream()
                    .mapToLong(SnapshotFile::index)
                    .max()
                    .orElse(-1);
            return LogSegment.hasFiles(current, snapshot, last.index())
                    ? findReplacedSegment()
                    : Optional.of("a part of the log or the snapshot in " + group + " is gone");
        } catch (IOException | DirectoryIteratorException e) {
            // an I/O error does not prove that a file is gone, and Ratis notices a disk that fails
            return Optional.empty();
        }
    }

    /**
     * Detects that another file has replaced the open segment. Ratis may create an open segment again after it has
     * truncated all of it, but not if an entry was committed.
     */
    private Optional<String> findReplacedSegment() throws IOException {
        Optional<LogSegment.OpenSegment> now = LogSegment.findOpen(current, last.index());
        if (!now.map(LogSegment.OpenSegment::file).equals(openSegment.map(LogSegment.OpenSegment::file))) {
            openSegment = now;
        }
        return now.equals(openSegment)
                ? Optional.empty()
                : now.map(other -> other.file() + " was replaced by another file");
    }

    /** Returns the last entry that the watermark records as committed and on this disk; -1 if there is none. */
    public long savedCommitIndex() {
        return last.index();
    }

    /**
     * Saves the watermark. If that fails, the check at the next start is weaker, and nothing else happens.
     *
     * @param index the last entry that is committed and on this disk
     * @param term the peer's current term
     * @param votedFor its vote in that term
     */
    public synchronized void saveWatermark(long index, long term, String votedFor) {
        try {
            Optional<ConfigurationFile.Summary> configuration = new ConfigurationFile(current).readSummary();
            Watermark now = new Watermark(
                    last.sequence() + 1,
                    Math.max(term, last.term()),
                    Math.max(index, last.index()),
                    configuration.map(ConfigurationFile.Summary::index).orElse(last.configurationIndex()),
                    configuration.map(ConfigurationFile.Summary::checksum).orElse(last.configurationChecksum()),
                    identity.self().peerId(),
                    term < last.term() ? last.votedFor() : votedFor);
            watermarkFile.write(now);
            last = now;
        } catch (IOException e) {
            LOG.warn("{} can't be written: {}", watermarkFile.path(), e.toString());
        }
    }

    /**
     * Writes and records a configuration while Raft does not run; durable when this returns.
     *
     * @param current the directory of the configuration
     */
    public static void writeConfiguration(Path dataDirectory, Path current, List<RaftState.Peer> peers, long index)
            throws IOException {
        new ConfigurationFile(current).write(peers, index);
        WatermarkFile file = new WatermarkFile(dataDirectory);
        Optional<Watermark> before = file.exists() ? file.read() : Optional.empty();
        Optional<ConfigurationFile.Summary> now = new ConfigurationFile(current).readSummary();
        if (before.isPresent() && now.isPresent()) {
            Watermark then = before.get();
            file.create(new Watermark(
                    then.sequence() + 1,
                    then.term(),
                    then.index(),
                    now.get().index(),
                    now.get().checksum(),
                    then.peerId(),
                    then.votedFor()));
        }
    }

    /** Returns what to do about a volume that can't be trusted. */
    public static String advice(String nodeId) {
        return "Replace this node with a new peer, which gets its data from the others: gm nodes replace " + nodeId
                + " (on Kubernetes: delete its PVC and its pod). If this was the only node, restore a backup";
    }
}
