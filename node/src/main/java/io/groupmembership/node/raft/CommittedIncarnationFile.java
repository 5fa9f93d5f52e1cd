package io.groupmembership.node.raft;

import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the highest incarnation that this node knows to be committed. Without a majority, a starting node can't tell
 * which entries of its log were committed; if it has to recover the cluster, this number says which joins certainly
 * were. If a write of this file is lost, more members have to join again, and nothing worse happens.
 */
final class CommittedIncarnationFile {
    private static final Logger LOG = LoggerFactory.getLogger(CommittedIncarnationFile.class);

    private final Path file;
    private long written;

    CommittedIncarnationFile(Path dataDirectory) {
        this.file = dataDirectory.resolve("incarnation.proven");
        this.written = read();
    }

    private long read() {
        try {
            return Files.exists(file) ? Long.parseLong(Files.readString(file).strip()) : 0;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} can't be read, and is replaced: {}", file, e.toString());
            return 0;
        }
    }

    /** Returns the highest incarnation that was saved. */
    synchronized long highest() {
        return written;
    }

    synchronized void saveIfHigher(long incarnation) {
        if (incarnation <= written) {
            return;
        }
        try {
            DurableFile.replace(file, Long.toString(incarnation).getBytes(StandardCharsets.US_ASCII));
            written = incarnation;
        } catch (IOException e) {
            LOG.warn("{} can't be written: {}", file, e.toString());
        }
    }
}
