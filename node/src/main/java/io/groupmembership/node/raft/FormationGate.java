package io.groupmembership.node.raft;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses clients until the cluster has reached its intended size for the first time. If a cluster of three
 * acknowledged writes while it has only one node, they would be lost with that node. Once open, the gate stays open,
 * even after restarts or if the cluster is made smaller.
 */
final class FormationGate {
    private static final Logger LOG = LoggerFactory.getLogger(FormationGate.class);
    private static final String MARKER_FILE = "cluster.formed";

    private final Path markerFile;
    private final int minimumPeers;
    private volatile boolean open;

    FormationGate(Path dataDirectory, int minimumPeers) {
        this.markerFile = dataDirectory.resolve(MARKER_FILE);
        this.minimumPeers = minimumPeers;
        this.open = minimumPeers <= 1 || Files.exists(markerFile);
    }

    boolean isOpen() {
        return open;
    }

    /** Returns how many peers the cluster is waiting for; empty once the gate is open. */
    Optional<Integer> awaitedPeers() {
        return open ? Optional.empty() : Optional.of(minimumPeers);
    }

    /**
     * Opens the gate if a configuration, committed or in progress, has enough peers. The count leaves out the peers
     * that it replaces.
     */
    void openIfReached(int peers) {
        openIfReached(peers, minimumPeers);
    }

    /** @param intendedPeers the intended size, which may have been corrected since this node was formed */
    void openIfReached(int peers, int intendedPeers) {
        if (open || peers < intendedPeers) {
            return;
        }
        open = true;
        try {
            Files.createFile(markerFile);
        } catch (FileAlreadyExistsException e) {
            LOG.debug("the mark existed already", e);
        } catch (IOException e) {
            LOG.warn("after a restart this node will wait for {} peers again: {}", minimumPeers, e.toString());
        }
    }
}
