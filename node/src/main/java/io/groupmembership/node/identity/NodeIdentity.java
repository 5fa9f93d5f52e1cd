package io.groupmembership.node.identity;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.cluster.RestoreFile;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * This node's identity, from the cluster file and its own volume, or from its volume alone if an operator forms the
 * cluster. A peer of the Raft group is a name and the volume that it votes from. A volume that is empty, or belongs to
 * another node or cluster, is refused: a peer that forgot its votes can elect two leaders.
 *
 * @param dataDirectory the directory with the log and the snapshots
 * @param bind the address that this node listens on
 * @param cluster the peers that the Raft group begins with, as far as this node knows; none if the node is admitted
 *     later
 * @param self this node's addresses, as given to others
 * @param volume empty if there is a cluster file
 * @param restored what the cluster starts from, if this node founds it from a backup
 */
public record NodeIdentity(
        Path dataDirectory,
        String bind,
        ClusterFile cluster,
        ClusterFile.Node self,
        Optional<VolumeMetadata> volume,
        Optional<VolumeIdentity.Restored> restored) {

    /**
     * Creates the identity from a formed volume.
     *
     * @param host the name or address at which others reach this node
     * @param basePort the first of its six ports
     * @throws InvalidSetupException if it was not formed
     */
    public static NodeIdentity ofVolume(
            Path dataDirectory, VolumeMetadata volume, String host, String bind, int basePort) {
        ClusterFormation formation = volume.formed()
                .orElseThrow(() ->
                        new InvalidSetupException("the volume " + dataDirectory + " does not belong to a cluster yet"));
        ClusterFile.Node self = NodePorts.ofBase(basePort).of(volume.nodeId(), volume.peerId(), host);
        Optional<RestoreFile> restore = restoreFile(dataDirectory);
        if (restore.isPresent()) {
            return ofRestoreFile(dataDirectory, volume, bind, self, restore.get());
        }
        ClusterFile cluster = new ClusterFile(
                formation.clusterId(), formation.clusterName(), formation.founder() ? List.of(self) : List.of());
        return new NodeIdentity(dataDirectory, bind, cluster, self, Optional.of(volume), Optional.empty());
    }

    /**
     * Creates the identity of a restored node. It must run at the address that gm restore was given, because the other
     * founders will call it there.
     */
    private static NodeIdentity ofRestoreFile(
            Path dataDirectory, VolumeMetadata volume, String bind, ClusterFile.Node self, RestoreFile restore) {
        ClusterFile.Node planned = restore.cluster().node(restore.nodeId()).orElseThrow();
        if (!planned.peerId().equals(self.peerId())) {
            throw new InvalidSetupException("the data directory " + dataDirectory + " has the files of gm restore and"
                    + " those of an earlier node: replace the whole directory, instead of copying into it");
        }
        if (!planned.equals(self)) {
            throw new InvalidSetupException("gm restore made " + dataDirectory + " for a node at "
                    + new HostPort(planned.host(), planned.httpPort()) + ", but this node is at "
                    + new HostPort(self.host(), self.httpPort()) + ": set GM_HOST=" + planned.host()
                    + " and GM_BASE_PORT=" + planned.httpPort() + ", or restore again with other addresses");
        }
        return new NodeIdentity(
                dataDirectory, bind, restore.cluster(), self, Optional.of(volume), Optional.of(restore.restored()));
    }

    /** Reads the file that gm restore has left in a data directory; empty once the node has started. */
    static Optional<RestoreFile> restoreFile(Path dataDirectory) {
        Path file = dataDirectory.resolve(RestoreFile.FILE_NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        RestoreFile restore = read(file, RestoreFile.class, "file");
        ClusterFileCheck.flaw(restore).ifPresent(flaw -> {
            throw new InvalidSetupException("the file " + file + ": " + flaw + ": run gm restore again");
        });
        return Optional.of(restore);
    }

    /**
     * Reads the cluster file and the volume's identity, and compares them.
     *
     * @throws InvalidSetupException with a message that says what to do
     */
    public static NodeIdentity load(String nodeId, Path clusterFile, Path dataDirectory) {
        ClusterFile cluster = read(clusterFile, ClusterFile.class, "cluster file");
        ClusterFileCheck.flaw(cluster).ifPresent(flaw -> {
            throw new InvalidSetupException("the cluster file " + clusterFile + ": " + flaw);
        });
        ClusterFile.Node self = cluster.node(nodeId)
                .orElseThrow(
                        () -> new InvalidSetupException("the cluster file " + clusterFile + " has no node " + nodeId));
        Path identityFile = dataDirectory.resolve(VolumeIdentity.FILE_NAME);
        if (!Files.exists(identityFile)) {
            throw new InvalidSetupException("the data directory " + dataDirectory + " has no "
                    + VolumeIdentity.FILE_NAME
                    + ": it is empty or not a node's. A node that lost its volume must not return as the same peer:"
                    + " restore the directory, or replace the node with a new peer: gm nodes replace " + nodeId);
        }
        VolumeIdentity volume = read(identityFile, VolumeIdentity.class, "volume identity");
        if (volume.format() != VolumeIdentity.FORMAT) {
            throw new InvalidSetupException("the data directory " + dataDirectory + " has format " + volume.format()
                    + ", but this node reads format " + VolumeIdentity.FORMAT);
        }
        if (!volume.clusterId().equals(cluster.clusterId())) {
            throw new InvalidSetupException("the data directory " + dataDirectory + " belongs to cluster "
                    + volume.clusterId() + ", but the cluster file " + clusterFile + " says " + cluster.clusterId()
                    + ": point the node at its own data directory");
        }
        if (!volume.nodeId().equals(nodeId) || !volume.peerId().equals(self.peerId())) {
            throw new InvalidSetupException("the data directory " + dataDirectory + " belongs to " + volume.peerId()
                    + ", but this node is " + self.peerId() + ": point the node at its own data directory");
        }
        return new NodeIdentity(
                dataDirectory, self.host(), cluster, self, Optional.empty(), Optional.ofNullable(volume.restored()));
    }

    public String nodeId() {
        return self.nodeId();
    }

    public UUID clusterId() {
        return UUID.fromString(cluster.clusterId());
    }

    public UUID groupId() {
        return ClusterFormation.groupId(clusterId(), recoveryEpoch());
    }

    /** Returns the forced recovery that began the current epoch, if this volume was the survivor. */
    public Optional<RecoveryRecord> ownRecovery() {
        return volume.flatMap(VolumeMetadata::lastRecovery)
                .filter(recovery -> recovery.recoveryEpoch() == recoveryEpoch());
    }

    /** Returns the number of forced recoveries of the cluster. */
    public long recoveryEpoch() {
        return volume.flatMap(VolumeMetadata::formed)
                .map(ClusterFormation::recoveryEpoch)
                .orElse(0L);
    }

    /** Returns the number of peers that the configuration must have reached once before clients are served. */
    public int minimumPeers() {
        return volume.flatMap(VolumeMetadata::formed)
                .map(ClusterFormation::minimumPeers)
                .orElse(1);
    }

    /**
     * Returns the base URL of this node's HTTP API.
     *
     * @param tls whether it is served over TLS
     */
    public String httpAddress(boolean tls) {
        return (tls ? "https://" : "http://") + new HostPort(self.host(), self.httpPort());
    }

    public String udpAddress() {
        return new HostPort(self.host(), self.udpPort()).toString();
    }

    static <T> T read(Path file, Class<T> type, String what) {
        try {
            return new ObjectMapper().readValue(file.toFile(), type);
        } catch (JsonProcessingException e) {
            String line =
                    e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ";
            throw new InvalidSetupException(
                    "the " + what + " " + file + " can't be read: " + line + e.getOriginalMessage());
        } catch (IOException e) {
            throw new InvalidSetupException("the " + what + " " + file + " can't be read: " + e.getMessage());
        }
    }
}
