package io.groupmembership.node.identity;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.RestoreFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.protocol.files.DurableFile;
import io.groupmembership.protocol.files.PrivateDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a node's volume, if there is no cluster file: JSON in {@value #FILE_NAME}.
 *
 * <p>An empty volume gets a new, unique peer id. So a node that lost its volume comes back as another peer, which has
 * no vote until the cluster admits it. No peer ever returns without its votes.
 *
 * @param format the version of the file's format, which is 1
 * @param peerId the nodeId, a dot, and a UUID generated for this volume
 * @param formation null until the volume belongs to a cluster
 * @param recovery null unless this volume was ever the survivor of a forced recovery
 */
public record VolumeMetadata(
        int format,
        String nodeId,
        String peerId,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ClusterFormation formation,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RecoveryRecord recovery) {
    public static final String FILE_NAME = "volume.json";
    static final int FORMAT = 1;

    private static final Set<String> IGNORED_FILES =
            Set.of("lost+found", DataDirectoryLock.FILE_NAME, RetainedData.DIRECTORY);

    private static final Set<String> RESTORE_FILES =
            Set.of(RestoreFile.FILE_NAME, VolumeIdentity.BACKUP_FILE_NAME, VolumeIdentity.SECRETS_FILE_NAME);

    /**
     * Creates the directory if it is missing, accessible only to its owner. Writes nothing into it.
     *
     * @throws InvalidSetupException if it has data that is not a node's
     */
    public static void prepare(Path dataDirectory) {
        try {
            PrivateDirectory.create(dataDirectory);
            if (!Files.exists(dataDirectory.resolve(FILE_NAME)) && !RetainedData.isResetPending(dataDirectory)) {
                refuseLeftovers(
                        dataDirectory, NodeIdentity.restoreFile(dataDirectory).isPresent() ? RESTORE_FILES : Set.of());
            }
        } catch (IOException e) {
            throw new InvalidSetupException(
                    "the data directory " + dataDirectory + " can't be read or created: " + e.getMessage());
        }
    }

    /**
     * Reads the file, or creates it if the volume is empty, was reset, or comes from gm restore.
     *
     * @throws InvalidSetupException if the volume belongs to another node, or has data but no such file
     */
    public static VolumeMetadata open(Path dataDirectory, String nodeId) {
        Path file = dataDirectory.resolve(FILE_NAME);
        try {
            if (!Files.exists(file)) {
                if (RetainedData.isResetPending(dataDirectory)) {
                    RetainedData.completeReset(dataDirectory);
                }
                prepare(dataDirectory);
                NodeIdentity.restoreFile(dataDirectory)
                        .map(VolumeMetadata::of)
                        .orElseGet(
                                () -> new VolumeMetadata(FORMAT, nodeId, nodeId + "." + UUID.randomUUID(), null, null))
                        .write(dataDirectory);
            }
            VolumeMetadata volume = new ObjectMapper().readValue(file.toFile(), VolumeMetadata.class);
            if (volume.format != FORMAT) {
                throw new InvalidSetupException("the data directory " + dataDirectory + " has format " + volume.format
                        + ", but this node reads format " + FORMAT);
            }
            if (!volume.nodeId.equals(nodeId)) {
                throw new InvalidSetupException("the data directory " + dataDirectory + " belongs to " + volume.nodeId
                        + ", but this node is " + nodeId + ": point the node at its own data directory");
            }
            return volume;
        } catch (IOException e) {
            throw new InvalidSetupException(
                    "the volume identity " + file + " can't be read or created: " + e.getMessage());
        }
    }

    /**
     * Creates the metadata of a restored node. It is not a founder in the sense of {@link ClusterFormation}: the group
     * does not begin with this peer alone.
     */
    private static VolumeMetadata of(RestoreFile restore) {
        ClusterFile cluster = restore.cluster();
        ClusterFormation formation = new ClusterFormation(
                cluster.clusterId(), cluster.name(), restore.restored().recoveryEpoch(), false, 1);
        return new VolumeMetadata(
                FORMAT,
                restore.nodeId(),
                cluster.node(restore.nodeId()).orElseThrow().peerId(),
                formation,
                null);
    }

    /** Whether an empty volume may have this file: from the file system, an interrupted write, or a reset. */
    static boolean isIgnored(String fileName) {
        return IGNORED_FILES.contains(fileName) || DurableFile.isTemporary(fileName);
    }

    private static void refuseLeftovers(Path dataDirectory, Set<String> expected) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(dataDirectory)) {
            for (Path entry : entries) {
                String name = String.valueOf(entry.getFileName());
                if (!isIgnored(name) && !expected.contains(name)) {
                    throw new InvalidSetupException("the data directory " + dataDirectory + " has " + name + " but no "
                            + FILE_NAME + ": it is damaged or not a node's. Restore it, or empty it to start as a new"
                            + " peer");
                }
            }
        }
    }

    public Optional<ClusterFormation> formed() {
        return Optional.ofNullable(formation);
    }

    /** Assigns this volume to a cluster for good; durable when this returns. */
    public VolumeMetadata form(ClusterFormation wanted, Path dataDirectory) throws IOException {
        return save(wanted, null, dataDirectory);
    }

    public Optional<RecoveryRecord> lastRecovery() {
        return Optional.ofNullable(recovery);
    }

    /** Returns a recovery that was decided but has not taken effect. */
    public Optional<RecoveryRecord> pendingRecovery() {
        return lastRecovery()
                .filter(decided -> formed().filter(now -> now.recoveryEpoch() < decided.recoveryEpoch())
                        .isPresent());
    }

    /**
     * Saves the decision that the cluster continues from this volume alone at its next start; durable when this
     * returns.
     */
    public VolumeMetadata saveRecovery(RecoveryRecord decided, Path dataDirectory) throws IOException {
        return save(formation, decided, dataDirectory);
    }

    /** Completes the pending recovery; durable when this returns. */
    public VolumeMetadata completeRecovery(Path dataDirectory) throws IOException {
        ClusterFormation before = formed().orElseThrow();
        ClusterFormation after = new ClusterFormation(
                before.clusterId(),
                before.clusterName(),
                pendingRecovery().orElseThrow().recoveryEpoch(),
                true,
                before.minimumPeers());
        return save(after, recovery, dataDirectory);
    }

    private VolumeMetadata save(@Nullable ClusterFormation now, @Nullable RecoveryRecord decided, Path dataDirectory)
            throws IOException {
        VolumeMetadata volume = new VolumeMetadata(format, nodeId, peerId, now, decided);
        volume.write(dataDirectory);
        return volume;
    }

    private void write(Path dataDirectory) throws IOException {
        DurableFile.replace(
                dataDirectory.resolve(FILE_NAME),
                new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsBytes(this));
    }
}
