package io.groupmembership.node.raft;

import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.RecoveryRecord;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.raft.storage.RaftVolume;
import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/**
 * Prepares the survivor's volume for a forced recovery, before Raft starts: its log becomes that of a new Raft group,
 * in which it is the only peer. Old peers that return belong to the old group and can't interfere.
 *
 * <p>The configuration is written with an index after the log's last entry, and into the file where Ratis looks first
 * ({@code raft-meta.conf}; a configuration in the log counts only if its index is higher). Each step can be repeated:
 * if the process dies in between, the next start completes the recovery.
 */
public final class RecoveryCompletion {
    private RecoveryCompletion() {}

    /**
     * Completes a pending recovery, if there is one.
     *
     * @param identity an identity that comes from a volume, not from a cluster file
     * @return the resulting volume
     * @throws InvalidSetupException if the volume can't be changed
     */
    public static VolumeMetadata completeIfPending(NodeIdentity identity) {
        VolumeMetadata volume = identity.volume().orElseThrow();
        Optional<RecoveryRecord> pending = volume.pendingRecovery();
        if (pending.isEmpty()) {
            return volume;
        }
        try {
            Path storage = RaftSettings.storageDirectory(identity);
            Path before = storage.resolve(identity.groupId().toString());
            Path after = storage.resolve(
                    ClusterFormation.groupId(identity.clusterId(), pending.get().recoveryEpoch())
                            .toString());
            if (Files.exists(before)) {
                Files.move(before, after, StandardCopyOption.ATOMIC_MOVE);
                DurableFile.sync(storage);
            }
            RaftVolume.writeConfiguration(
                    identity.dataDirectory(),
                    after.resolve("current"),
                    List.of(identity.self().peer()),
                    pending.get().lastIndex() + 1);
            return volume.completeRecovery(identity.dataDirectory());
        } catch (IOException e) {
            throw new InvalidSetupException("the recovery of the volume " + identity.dataDirectory()
                    + " can't be completed (" + e.getMessage() + "): fix that, and restart the node");
        }
    }
}
