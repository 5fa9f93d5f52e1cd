package io.groupmembership.node.raft.storage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.membership.state.BackupRestore;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SnapshotCodec;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.protocol.backup.BackupException;
import io.groupmembership.protocol.backup.BackupFrame;
import io.groupmembership.protocol.backup.BackupHeader;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.RestoreFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.protocol.files.DurableFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Creates a founding node's Raft storage from the backup in its data directory, at its first start. All founding nodes
 * create the same storage: a snapshot of term 1 at the index where the backup ended, the founding peers, and a log that
 * begins after it.
 *
 * <p>The vote is written last, and marks the storage as complete. A start that was interrupted before that is repeated.
 */
public final class BackupImport {
    /**
     * The term of the imported snapshot. It can't be 0: Ratis assumes that a peer in term 0 has lost its log, and
     * ignores its vote.
     */
    private static final long TERM = 1;

    private final NodeIdentity identity;
    private final VolumeIdentity.Restored restored;
    private final Path group;

    BackupImport(NodeIdentity identity, VolumeIdentity.Restored restored, Path group) {
        this.identity = identity;
        this.restored = restored;
        this.group = group;
    }

    /** Creates the storage; the copy of the backup stays until {@link #deleteInputFiles}. */
    void run() throws IOException {
        Path backup = identity.dataDirectory().resolve(VolumeIdentity.BACKUP_FILE_NAME);
        if (!Files.exists(backup)) {
            throw new InvalidSetupException("the data directory " + identity.dataDirectory() + " must be started from "
                    + VolumeIdentity.BACKUP_FILE_NAME + ", which is gone: restore the backup into another directory");
        }
        MembershipState state;
        try {
            state = read(backup, identity.clusterId(), restored);
        } catch (BackupException | CorruptDataException e) {
            throw new DamagedDataException(
                    "the backup " + backup + " " + e.getMessage() + ": restore it into another directory", e);
        }
        Path snapshots = group.resolve("sm");
        Path current = group.resolve("current");
        Files.createDirectories(snapshots);
        Files.createDirectories(current);
        long index = Math.max(0, state.appliedIndex());
        SnapshotFile.write(snapshots, TERM, index, state);
        new ConfigurationFile(current)
                .write(
                        identity.cluster().nodes().stream()
                                .map(ClusterFile.Node::peer)
                                .toList(),
                        index);
        DurableFile.replace(current.resolve(VoteFile.NAME), VoteFile.withoutVote(TERM));
        DurableFile.sync(group);
    }

    /**
     * Checks that a new cluster can begin from a backup.
     *
     * @throws BackupException if it can't
     */
    public static VolumeIdentity.Restored check(Path backup, long recoveryEpoch, long nowMillis) throws IOException {
        try (InputStream in = open(backup)) {
            VolumeIdentity.Restored restored =
                    new VolumeIdentity.Restored(header(in).snapshotSha256(), recoveryEpoch, nowMillis);
            var _ = read(backup, UUID.randomUUID(), restored);
            return restored;
        } catch (CorruptDataException e) {
            throw new BackupException("can't be restored: " + e.getMessage());
        }
    }

    private static InputStream open(Path backup) throws IOException {
        return new BufferedInputStream(Files.newInputStream(backup), 1 << 16);
    }

    private static BackupHeader header(InputStream in) throws IOException {
        try {
            BackupHeader header = new ObjectMapper().readValue(BackupFrame.readHead(in), BackupHeader.class);
            if (header == null || header.snapshotSha256() == null || header.clusterId() == null) {
                throw new BackupException("has an incomplete header");
            }
            return header;
        } catch (JsonProcessingException e) {
            throw new BackupException("has an unreadable header: a newer version wrote it");
        }
    }

    private static MembershipState read(Path backup, UUID clusterId, VolumeIdentity.Restored restored)
            throws IOException {
        // read twice, because the heap has room for the state, but not for its bytes beside it
        try (InputStream checked = open(backup);
                InputStream in = open(backup)) {
            BackupFrame.copySnapshot(checked, header(checked), OutputStream.nullOutputStream());
            BackupHeader header = header(in);
            if (!header.snapshotSha256().equals(restored.snapshotSha256())) {
                throw new BackupException("is not the one that this cluster begins from");
            }
            MembershipState state = SnapshotCodec.read(in, header.snapshotBytes(), UUID.fromString(header.clusterId()));
            return BackupRestore.of(state, clusterId, restored.recoveryEpoch(), restored.atMillis());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new BackupException("can't be restored: " + e.getMessage());
        }
    }

    /** Deletes what gm restore has put into the directory, whose content is in the storage now. */
    static void deleteInputFiles(NodeIdentity identity) throws IOException {
        Files.deleteIfExists(identity.dataDirectory().resolve(RestoreFile.FILE_NAME));
        Files.deleteIfExists(identity.dataDirectory().resolve(VolumeIdentity.BACKUP_FILE_NAME));
    }
}
