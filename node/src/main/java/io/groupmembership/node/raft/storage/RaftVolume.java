package io.groupmembership.node.raft.storage;

import io.groupmembership.node.identity.DurableFile;
import io.groupmembership.node.identity.IdentityException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.Volume;
import io.groupmembership.node.raft.storage.ReachedFile.Reached;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.VolumeIdentity;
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
 * The volume of a peer, before and while Raft uses it. If Ratis finds no storage, it creates an empty one. A peer that
 * has lost its storage must not start like that: it could vote twice in a term, or elect a leader without entries that
 * the peer had acknowledged.
 *
 * <p>{@code raft.started} records that Raft has started here, and {@code raft.reached} how far it has come. If one of
 * them is lost, the other shows it.
 */
public final class RaftVolume {
    /** The directory in which Ratis keeps its groups, inside the data directory. */
    public static final String STORAGE = VolumeIdentity.STORAGE_NAME;

    private static final Logger LOG = LoggerFactory.getLogger(RaftVolume.class);
    private static final String STARTED = "raft.started";

    /** What the file contains if {@code raft.reached} was written too. Older releases left it empty. */
    private static final String WITH_REACHED = "2\n";

    private final NodeIdentity identity;
    private final Path started;
    private final Path group;
    private final Path current;
    private final ReachedFile reachedFile;
    private Reached last;
    private Optional<LogSegment.Open> open = Optional.empty();

    /** @param storage the directory in which Ratis keeps its groups */
    public RaftVolume(NodeIdentity identity, Path storage) {
        this.identity = identity;
        this.started = identity.dataDirectory().resolve(STARTED);
        this.group = storage.resolve(identity.groupId().toString());
        this.current = group.resolve("current");
        this.reachedFile = new ReachedFile(identity.dataDirectory());
        this.last = Reached.nothing(identity.self().peerId());
    }

    /**
     * @throws IdentityException if the volume belongs to another peer, or its Raft storage is gone
     * @throws DamagedDataException if data is missing or damaged
     */
    public void beforeStart() throws IOException {
        Optional<Reached> before = reachedBefore();
        before.ifPresent(this::refuseAnother);
        last = before.orElse(last);
        if (Files.exists(current.resolve(VoteFile.NAME))) {
            List<LogSegment> log = new VolumeCheck(identity.self().nodeId(), group, last).run();
            new OwnAddress(identity, group).compare(log);
            // a new address changes the record
            last = reachedBefore().orElse(last);
        } else if (Files.exists(started) || last.index() >= 0 || last.term() > 0) {
            throw new IdentityException("the Raft log of this node is gone: " + current.resolve(VoteFile.NAME)
                    + " does not exist, although the node had started before. Restore the data directory. "
                    + VolumeCheck.advice(identity.self().nodeId()));
        }
        if (!reachedFile.exists()) {
            reachedFile.make(last);
        }
        if (!Files.exists(current.resolve(VoteFile.NAME)) && identity.restored().isPresent()) {
            new RestoredStart(identity, identity.restored().get(), group).run();
        }
    }

    /** The recorded position; empty if the volume is new, or older than these records. */
    private Optional<Reached> reachedBefore() throws IOException {
        if (reachedFile.exists()) {
            return Optional.of(reachedFile.read().orElseThrow(() -> unknown(reachedFile.path() + " is damaged")));
        }
        boolean voted = Files.exists(current.resolve(VoteFile.NAME));
        if (voted && !Files.exists(started)) {
            throw unknown(started + " and " + reachedFile.path() + " are gone");
        }
        if (voted && Files.size(started) > 0) {
            throw unknown(reachedFile.path() + " is gone");
        }
        return Optional.empty();
    }

    private DamagedDataException unknown(String what) {
        return new DamagedDataException(what + ": the log may be incomplete, and that can't be checked. "
                + VolumeCheck.advice(identity.self().nodeId()));
    }

    private void refuseAnother(Reached before) {
        if (!before.peerId().equals(identity.self().peerId())) {
            throw new IdentityException("the Raft log in " + identity.dataDirectory() + " belongs to "
                    + before.peerId() + ", but this node is " + identity.self().peerId()
                    + ": point the node at its own data directory");
        }
    }

    public void afterStart() throws IOException {
        if (!Files.exists(started) || Files.size(started) != WITH_REACHED.length()) {
            DurableFile.replace(started, WITH_REACHED.getBytes(StandardCharsets.US_ASCII));
        }
        RestoredStart.finish(identity);
    }

    /**
     * What the next start would miss. Ratis keeps its files open, so it goes on writing to deleted ones. It also renames
     * some, so a single look can be wrong.
     */
    public synchronized Optional<String> missing() {
        Path data = identity.dataDirectory();
        Path own = data.resolve(identity.volume().isPresent() ? Volume.FILE_NAME : VolumeIdentity.FILE_NAME);
        Optional<Path> gone = Stream.of(data, own, current.resolve(VoteFile.NAME), reachedFile.path())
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
                    ? replaced()
                    : Optional.of("a part of the log or the snapshot in " + group + " is gone");
        } catch (IOException | DirectoryIteratorException e) {
            // that shows no loss, and Ratis notices a disk that fails
            return Optional.empty();
        }
    }

    /** Ratis may create an open segment again after it has truncated all of it, but not if an entry was committed. */
    private Optional<String> replaced() throws IOException {
        Optional<LogSegment.Open> now = LogSegment.open(current, last.index());
        if (!now.map(LogSegment.Open::file).equals(open.map(LogSegment.Open::file))) {
            open = now;
        }
        return now.equals(open) ? Optional.empty() : now.map(other -> other.file() + " was replaced by another file");
    }

    /**
     * Records how far the peer has come. If that fails, the check at the next start is weaker, and nothing else
     * happens.
     *
     * @param index the last entry that is committed and on this disk
     * @param term the peer's current term
     * @param votedFor its vote in that term
     */
    public synchronized void note(long index, long term, String votedFor) {
        try {
            Optional<ConfigurationFile.Found> configuration = new ConfigurationFile(current).find();
            Reached now = new Reached(
                    last.sequence() + 1,
                    Math.max(term, last.term()),
                    Math.max(index, last.index()),
                    configuration.map(ConfigurationFile.Found::index).orElse(last.configurationIndex()),
                    configuration.map(ConfigurationFile.Found::sum).orElse(last.configurationSum()),
                    identity.self().peerId(),
                    term < last.term() ? last.votedFor() : votedFor);
            reachedFile.write(now);
            last = now;
        } catch (IOException e) {
            LOG.warn("{} can't be written: {}", reachedFile.path(), e.toString());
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
        ReachedFile file = new ReachedFile(dataDirectory);
        Optional<Reached> before = file.exists() ? file.read() : Optional.empty();
        Optional<ConfigurationFile.Found> now = new ConfigurationFile(current).find();
        if (before.isPresent() && now.isPresent()) {
            Reached then = before.get();
            file.make(new Reached(
                    then.sequence() + 1,
                    then.term(),
                    then.index(),
                    now.get().index(),
                    now.get().sum(),
                    then.peerId(),
                    then.votedFor()));
        }
    }

    /** The advice for a volume that can't be trusted. */
    public static String advice(String nodeId) {
        return VolumeCheck.advice(nodeId);
    }
}
