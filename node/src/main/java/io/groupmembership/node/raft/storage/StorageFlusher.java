package io.groupmembership.node.raft.storage;

import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes writes that Ratis 3.3.1 leaves unfinished, before others rely on them. Ratis renames a new vote or
 * configuration into place without flushing the directory, and flushes nothing of a snapshot that it receives. So after
 * a power failure, a node could forget what it had confirmed.
 *
 * <p>Thread-safe.
 */
public final class StorageFlusher {
    private static final Logger LOG = LoggerFactory.getLogger(StorageFlusher.class);

    private final RaftStorage storage;
    private @Nullable RaftStorageMetadata flushedVote;

    public StorageFlusher(RaftStorage storage) {
        this.storage = storage;
    }

    private RaftStorageDirectory directory() {
        return storage.getStorageDir();
    }

    private Path current() {
        return directory().getCurrentDir().toPath();
    }

    /** Flushes the term and the vote. Call it before a vote, or a request for one, is sent. */
    public synchronized void flushVote() throws IOException {
        RaftStorageMetadata vote = storage.getMetadataFile().getMetadata();
        if (!vote.equals(flushedVote)) {
            DurableFile.sync(current());
            flushedVote = vote;
        }
    }

    /**
     * Saves the term. Ratis saves a term only when it first hears of it. If that fails, for example on a full disk, the
     * log gets ahead of the saved term, and after a restart the node could believe a deposed leader. Call this before
     * the first entry of a term is appended. This node never sends a vote in a term that is not saved.
     */
    public void saveTerm(long term) throws IOException {
        RaftStorageMetadataFile written = storage.getMetadataFile();
        if (written.getMetadata().getTerm() < term) {
            written.persist(RaftStorageMetadata.valueOf(
                    term, RaftStorageMetadata.getDefault().getVotedFor()));
        }
        flushVote();
    }

    /** Flushes the received chunks of a snapshot. Call it before the snapshot replaces the log. */
    public void flushReceivedChunks() throws IOException {
        try (Stream<Path> files = Files.walk(directory().getTmpDir().toPath())) {
            for (Path file : files.toList()) {
                DurableFile.sync(file);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("another snapshot is replacing it, and was flushed before", e);
        } catch (UncheckedIOException e) {
            if (!(e.getCause() instanceof NoSuchFileException)) {
                throw e.getCause();
            }
        }
    }

    /** Flushes the directory of a snapshot. Call it before the leader is told that the snapshot has arrived. */
    public void flushSnapshot() throws IOException {
        flushReceivedChunks();
        DurableFile.sync(directory().getStateMachineDir().toPath());
        DurableFile.sync(directory().getRoot().toPath());
        // the configuration arrives with the snapshot
        DurableFile.sync(current());
    }

    /**
     * Flushes the configuration that Ratis has just written. Call it before a snapshot replaces its entry.
     *
     * @throws IOException if the file has an older configuration than this entry
     */
    public void flushConfiguration(long index) throws IOException {
        Optional<ConfigurationFile.Summary> found = new ConfigurationFile(current()).readSummary();
        if (found.isEmpty() || found.get().index() < index) {
            throw new IOException(
                    current().resolve(ConfigurationFile.NAME) + " does not have the configuration of entry " + index);
        }
        DurableFile.sync(current());
    }
}
