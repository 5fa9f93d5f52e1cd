package io.groupmembership.node.raft;

import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.RetainedData;
import io.groupmembership.protocol.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether this peer is still waiting to be admitted. Both a peer that is catching up and one that was removed
 * have a configuration that lacks them, so a marker file tells them apart.
 */
final class PeerAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAdmission.class);

    private final NodeIdentity identity;
    private final Path markerFile;
    private volatile boolean joining;
    private boolean complete;

    PeerAdmission(NodeIdentity identity) {
        this.identity = identity;
        this.markerFile = identity.dataDirectory().resolve("peer.joining");
    }

    void beforeStart() throws IOException {
        if (identity.cluster().node(identity.nodeId()).isEmpty()
                && Files.notExists(RaftSettings.storageDirectory(identity))) {
            DurableFile.replace(markerFile, new byte[0]);
        }
        joining = Files.exists(markerFile);
    }

    boolean isJoining() {
        return joining;
    }

    /**
     * Records that a committed configuration includes this peer. That can't wait: once a snapshot covers the
     * configuration, a restart does not apply it again.
     */
    void onAdmitted() {
        joining = false;
        try {
            Files.deleteIfExists(markerFile);
        } catch (IOException e) {
            LOG.warn("{} stays on the volume until the next start: {}", markerFile, e.toString());
        }
    }

    /** Whether the peer's own log says that it was removed. Most removed peers never receive that entry. */
    boolean isRemoved(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        return !joining
                && identity.volume().isPresent()
                && !configuration.getCurrentPeers().isEmpty()
                && configuration.getPeer(division.getId()) == null;
    }

    /**
     * Whether the newest configuration in the log of an admitted peer leaves it out, even if that is still the joint
     * one. Ratis closes such a peer at its next election timeout.
     */
    boolean isLeftOut(RaftServer.Division division) {
        Collection<RaftPeer> peers = division.getRaftConf().getCurrentPeers();
        return !joining
                && !peers.isEmpty()
                && peers.stream().noneMatch(peer -> peer.getId().equals(division.getId()));
    }

    /**
     * Deletes the marker and the data of earlier peers, once this peer has applied a final configuration that includes
     * it. Call it regularly after the node has caught up, from one thread.
     */
    void completeIfAdmitted(RaftServer.Division division) {
        RaftConfiguration configuration = division.getRaftConf();
        if (complete
                || configuration.getPeer(division.getId()) == null
                || !configuration.getPreviousPeers().isEmpty()
                || configuration.getLogEntryIndex() > division.getInfo().getLastAppliedIndex()) {
            return;
        }
        complete = true;
        onAdmitted();
        try {
            if (RetainedData.delete(identity.dataDirectory())) {
                LOG.info("this peer has caught up, and has deleted the data from before its reset");
            }
        } catch (IOException e) {
            LOG.warn("unused files stay on the volume until the next start: {}", e.toString());
        }
    }
}
