package io.groupmembership.node.identity;

import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** The node and the cluster that a data directory belongs to, read without the node's settings. */
public record VolumeOwner(String nodeId, UUID clusterId, String clusterName) {
    /** @throws InvalidSetupException if the directory belongs to no cluster */
    public static VolumeOwner read(Path dataDirectory) {
        Path volumeFile = dataDirectory.resolve(VolumeMetadata.FILE_NAME);
        if (Files.exists(volumeFile)) {
            VolumeMetadata volume = NodeIdentity.read(volumeFile, VolumeMetadata.class, "volume identity");
            ClusterFormation formation = volume.formed()
                    .orElseThrow(() -> new InvalidSetupException(
                            "the volume " + dataDirectory + " does not belong to a cluster yet"));
            return new VolumeOwner(volume.nodeId(), UUID.fromString(formation.clusterId()), formation.clusterName());
        }
        Path identityFile = dataDirectory.resolve(VolumeIdentity.FILE_NAME);
        if (!Files.exists(identityFile)) {
            throw new InvalidSetupException(dataDirectory + " is not a node's data directory: it has neither "
                    + VolumeMetadata.FILE_NAME + " nor " + VolumeIdentity.FILE_NAME);
        }
        VolumeIdentity identity = NodeIdentity.read(identityFile, VolumeIdentity.class, "volume identity");
        // only the cluster file has the name, and gm up keeps that file beside the data directories
        Path clusterFile = dataDirectory.toAbsolutePath().normalize().resolveSibling("cluster.json");
        String name = Files.exists(clusterFile)
                ? NodeIdentity.read(clusterFile, ClusterFile.class, "cluster file")
                        .name()
                : "groupmembership";
        return new VolumeOwner(identity.nodeId(), UUID.fromString(identity.clusterId()), name);
    }
}
