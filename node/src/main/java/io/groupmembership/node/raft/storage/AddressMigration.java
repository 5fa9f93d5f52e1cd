package io.groupmembership.node.raft.storage;

import io.groupmembership.node.identity.InvalidSetupException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerAddresses;
import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a node's address with the Raft configuration on its volume, before Raft starts. The only node of a cluster
 * adopts a new address. Any other node only warns, because the configuration is not its own to change. A
 * {@link CrossNamespaceRestore} loses its members if its node is the only one, and is refused otherwise.
 *
 * <p>Ratis keeps the first address that it sees for a peer. So a node that is added later must never get a log entry
 * with the old address:
 *
 * <ol>
 *   <li>The whole log goes into a snapshot. The node is its own majority, so it would commit every entry anyway.
 *   <li>The new configuration is written, with the index after the snapshot.
 *   <li>The log is deleted, oldest segment first.
 * </ol>
 *
 * If the process dies in between, the next start finds the old address again, and repeats the steps.
 */
final class AddressMigration {
    private static final Logger LOG = LoggerFactory.getLogger(AddressMigration.class);
    private static final String MOVE_ALL_ADVICE =
            "To give the nodes new addresses, use gm backup and gm restore --node";

    private final NodeIdentity identity;
    private final RaftState.Peer self;
    private final Path group;
    private final Path current;

    AddressMigration(NodeIdentity identity, Path group) {
        this.identity = identity;
        this.self = identity.self().peer();
        this.group = group;
        this.current = group.resolve("current");
    }

    /** @param log the segments, after they were checked */
    void migrateOrWarn(List<LogSegment> log) throws IOException {
        List<LogEntryProto> configurations = configurations(log);
        Optional<LogEntryProto> latest = configurations.stream().max(Comparator.comparingLong(LogEntryProto::getIndex));
        if (latest.isEmpty()) {
            return;
        }
        List<RaftState.Peer> peers = ConfigurationFile.peers(latest.get());
        boolean alone = peers.size() == 1
                && peers.getFirst().peerId().equals(self.peerId())
                && latest.get().getConfigurationEntry().getOldPeersCount() == 0;
        Optional<String> origin =
                otherAddress(self, peers).flatMap(before -> CrossNamespaceRestore.originalNamespace(before, self));
        if (!alone && origin.isPresent()) {
            throw new InvalidSetupException(
                    "this volume belongs to a cluster of several nodes in namespace " + origin.get()
                            + ", which this node would disturb. Delete this cluster with its volumes and Secrets, and create it"
                            + " again; gm backup and gm restore copy the keys");
        }
        if (!alone) {
            warnings(self, peers).forEach(LOG::warn);
            return;
        }
        Optional<RaftState.Peer> old = configurations.stream()
                .flatMap(entry -> otherAddress(self, ConfigurationFile.peers(entry)).stream())
                .findFirst();
        if (old.isPresent()) {
            adopt(log, origin.isPresent());
            LOG.info(
                    "the only node of this cluster has moved from {} to {}",
                    old.get().address(),
                    self.address());
        }
    }

    private List<LogEntryProto> configurations(List<LogSegment> log) throws IOException {
        List<LogEntryProto> all = new ArrayList<>();
        new ConfigurationFile(current).entry().ifPresent(all::add);
        for (LogSegment segment : log) {
            for (byte[] entry : segment.configurations().values()) {
                all.add(LogEntryProto.parseFrom(entry));
            }
        }
        return all;
    }

    private static Optional<RaftState.Peer> otherAddress(RaftState.Peer self, List<RaftState.Peer> peers) {
        return peers.stream()
                .filter(peer -> peer.peerId().equals(self.peerId()) && !peer.equals(self))
                .findFirst();
    }

    /** What is wrong with the addresses in a configuration of several nodes. */
    static List<String> warnings(RaftState.Peer self, List<RaftState.Peer> peers) {
        List<String> warnings = new ArrayList<>();
        otherAddress(self, peers)
                .ifPresent(known -> warnings.add("this node runs at " + self.address() + ", but the others call it at "
                        + known.address() + ": set GM_HOST and GM_BASE_PORT back, or remove the node and add it with an"
                        + " empty volume. " + MOVE_ALL_ADVICE));
        PeerAddresses.mix(peers)
                .ifPresent(mix -> warnings.add(mix + ": GM_HOST was wrong when it became a peer. " + MOVE_ALL_ADVICE));
        return warnings;
    }

    private void adopt(List<LogSegment> log, boolean copied) throws IOException {
        LogReplay stored = LogReplay.replay(group, identity.clusterId());
        if (!stored.isComplete()) {
            throw new IOException("the log in " + current + " can't be read to its end");
        }
        long lastIndex = stored.lastIndex();
        if (copied && stored.state().memberCount() > 0) {
            lastIndex++;
            CrossNamespaceRestore.removeMembers(
                    stored.state(), lastIndex, identity.nodeId(), System.currentTimeMillis());
        }
        if (lastIndex >= 0) {
            SnapshotFile.write(group.resolve("sm"), stored.lastTerm(), lastIndex, stored.state());
        }
        RaftVolume.writeConfiguration(identity.dataDirectory(), current, List.of(self), lastIndex + 1);
        for (LogSegment segment : log) {
            Files.deleteIfExists(segment.file());
            DurableFile.sync(current);
        }
    }
}
