package io.groupmembership.node.raft.storage;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.membership.state.SnapshotCodec;
import io.groupmembership.node.identity.DataDirectoryLock;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.VolumeOwner;
import io.groupmembership.protocol.backup.BackupFrame;
import io.groupmembership.protocol.backup.BackupHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.common.io.CountingOutputStream;

/** Makes a backup from the volume of a stopped node. It changes nothing there: the volume may be the last copy. */
public final class OfflineBackup {
    private OfflineBackup() {}

    /**
     * Writes everything that the volume has, up to the first damage.
     *
     * @return a warning if the volume is damaged
     * @throws InvalidSetupException if the directory is not a node's, has no data, or is in use
     */
    public static Optional<String> backUp(Path dataDirectory, long nowMillis, OutputStream out) throws IOException {
        VolumeOwner owner = VolumeOwner.read(dataDirectory);
        Path group = group(dataDirectory);
        if (DataDirectoryLock.isHeld(dataDirectory)) {
            throw new InvalidSetupException(owner.nodeId() + " is running on " + dataDirectory
                    + ": stop it first, or use --admin if the cluster has a majority");
        }
        LogReplay log = LogReplay.replay(group, owner.clusterId());
        if (log.lastIndex() < 0) {
            throw noData(dataDirectory);
        }
        write(owner, log.state(), nowMillis, out);
        return log.isComplete() && log.lastIndex() >= watermarkIndex(dataDirectory)
                ? Optional.empty()
                : Optional.of("the volume is damaged: the backup lacks everything after log entry " + log.lastIndex());
    }

    /**
     * Finds the directory of the Raft group. Its name depends on the recovery epoch, and an unfinished recovery may
     * have changed it already.
     */
    private static Path group(Path dataDirectory) throws IOException {
        try (Stream<Path> entries = Files.list(dataDirectory.resolve(RaftVolume.STORAGE))) {
            List<Path> groups = entries.filter(entry -> Files.isDirectory(entry.resolve("current")))
                    .toList();
            if (groups.size() > 1) {
                throw new InvalidSetupException(
                        dataDirectory + " has several Raft logs, but a node has one: " + groups);
            }
            return groups.stream().findFirst().orElseThrow(() -> noData(dataDirectory));
        } catch (NoSuchFileException e) {
            throw noData(dataDirectory);
        }
    }

    private static InvalidSetupException noData(Path dataDirectory) {
        return new InvalidSetupException(dataDirectory + " has no intact snapshot or log: use another node's volume");
    }

    private static long watermarkIndex(Path dataDirectory) throws IOException {
        WatermarkFile file = new WatermarkFile(dataDirectory);
        return file.exists() ? file.read().map(WatermarkFile.Watermark::index).orElse(-1L) : -1;
    }

    /** Writes the backup of a state that does not change, without a temporary file. */
    public static void write(VolumeOwner owner, MembershipState state, long nowMillis, OutputStream out)
            throws IOException {
        // written twice, because the header comes first, and the heap may have no room for the bytes
        MessageDigest digest = BackupFrame.newSha256();
        CountingOutputStream counted =
                new CountingOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        SnapshotCodec.write(state, counted);
        BackupHeader header = new BackupHeader(
                owner.clusterId().toString(),
                owner.clusterName(),
                state.recoveryEpoch(),
                state.appliedIndex(),
                nowMillis,
                owner.nodeId(),
                state.groupCount(),
                state.memberCount(),
                state.keyCount(),
                counted.getCount(),
                HexFormat.of().formatHex(digest.digest()));
        out.write(BackupFrame.head(new ObjectMapper().writeValueAsBytes(header)));
        SnapshotCodec.write(state, out);
    }
}
