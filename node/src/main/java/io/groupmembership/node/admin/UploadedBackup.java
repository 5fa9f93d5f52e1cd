package io.groupmembership.node.admin;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.raft.storage.BackupImport;
import io.groupmembership.protocol.backup.BackupException;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.RestoreFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.protocol.cluster.VolumeIdentity.Restored;
import io.groupmembership.protocol.files.DurableFile;
import io.groupmembership.protocol.files.PrivateFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A backup that a node receives while it waits to be formed. If the node is then formed as the founder, its cluster
 * begins from that backup. The first valid backup counts, and survives a restart: whoever has seen its recovery epoch
 * can rely on it.
 */
final class UploadedBackup {
    /** This file is written last, and shows that the backup beside it is complete. */
    private static final String RECORD = "restore.uploaded";

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
    private static final int CHUNK_BYTES = 1 << 16;
    private static final long MAX_BYTES = 1L << 30;

    private final Path directory;
    private final Path backup;
    private final Path record;

    UploadedBackup(Path dataDirectory) {
        this.directory = dataDirectory;
        this.backup = dataDirectory.resolve(VolumeIdentity.BACKUP_FILE_NAME);
        this.record = dataDirectory.resolve(RECORD);
    }

    /** Returns the recovery epoch of a cluster founded from the backup; 0 if there is no backup. */
    long recoveryEpoch() throws IOException {
        return stored().map(Restored::recoveryEpoch).orElse(0L);
    }

    private Optional<Restored> stored() throws IOException {
        return Files.exists(record)
                ? Optional.of(new ObjectMapper().readValue(record.toFile(), Restored.class))
                : Optional.empty();
    }

    /**
     * Stores a backup; durable when this returns. Receiving the same one again changes nothing.
     *
     * @throws io.groupmembership.node.http.problem.ProblemException 400 if no cluster can begin from it, 409 if there
     *     is another
     */
    void receive(InputStream body, long recoveryEpoch) throws IOException {
        Path temporary = backup.resolveSibling(backup.getFileName() + ".part");
        try {
            copy(body, temporary);
            Restored received = BackupImport.check(temporary, recoveryEpoch, System.currentTimeMillis());
            Optional<Restored> stored = stored();
            if (stored.isEmpty()) {
                DurableFile.sync(temporary);
                Files.move(temporary, backup, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                DurableFile.sync(directory);
                DurableFile.replace(record, new ObjectMapper().writeValueAsBytes(received));
            } else if (!stored.get().snapshotSha256().equals(received.snapshotSha256())
                    || stored.get().recoveryEpoch() != recoveryEpoch) {
                throw Problems.conflict("refused", "this node already has another backup, or another recovery epoch");
            }
        } catch (BackupException e) {
            throw Problems.invalidField("backup", String.valueOf(e.getMessage()));
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static void copy(InputStream body, Path temporary) throws IOException {
        PrivateFile.replace(temporary);
        try (OutputStream out = Files.newOutputStream(temporary)) {
            long bytes = 0;
            for (byte[] chunk = readChunk(body); chunk.length > 0; chunk = readChunk(body)) {
                bytes += chunk.length;
                if (bytes > MAX_BYTES) {
                    throw Problems.bodyTooLarge(MAX_BYTES);
                }
                out.write(chunk);
            }
        }
    }

    /** Reads with a timeout. The JDK's server has none for reads, but an interrupt closes the connection. */
    private static byte[] readChunk(InputStream body) throws IOException {
        FutureTask<byte[]> read = new FutureTask<>(() -> body.readNBytes(CHUNK_BYTES));
        Thread.startVirtualThread(read);
        try {
            return read.get(READ_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the upload has stopped", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } finally {
            read.cancel(true);
        }
    }

    /**
     * Prepares the data directory before the volume is formed. A founder starts as if gm restore had made its
     * directory. Any other node gets its state from the cluster, and discards the backup.
     *
     * @throws io.groupmembership.node.http.problem.ProblemException 409 if the founder would lose its backup
     */
    void beforeForming(ClusterFormation formation, ClusterFile.Node self) throws IOException {
        Optional<Restored> stored = stored();
        Path restoreFile = directory.resolve(RestoreFile.FILE_NAME);
        if (stored.isEmpty() || !formation.founder()) {
            for (Path file : List.of(record, restoreFile, backup)) {
                Files.deleteIfExists(file);
            }
            return;
        }
        if (stored.get().recoveryEpoch() != formation.recoveryEpoch()) {
            throw Problems.conflict(
                    "refused",
                    "this node has a backup, and can only found a cluster of recovery epoch "
                            + stored.get().recoveryEpoch());
        }
        ClusterFile cluster = new ClusterFile(formation.clusterId(), formation.clusterName(), List.of(self));
        DurableFile.replace(
                restoreFile,
                new ObjectMapper().writeValueAsBytes(new RestoreFile(self.nodeId(), cluster, stored.get())));
    }

    /** Deletes the record of the upload once the volume is formed. The first start deletes the other files. */
    void afterForming() {
        // a record that stays does no harm: only a node that waits reads it
        boolean _ = record.toFile().delete();
    }
}
