package io.groupmembership.cli.nodes;

import io.groupmembership.cli.local.LocalNode;
import io.groupmembership.protocol.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Where the nodes to change run: on this machine under {@code gm up}, or elsewhere. */
interface NodeHosting {
    /** The admin APIs of nodes of the cluster. */
    List<HostPort> nodes() throws IOException;

    /** What this machine has of a node; empty if the node does not run here. */
    Optional<Observation.LocalState> localState(String nodeId) throws IOException;

    void write(LocalNode node) throws IOException;

    /** Returns the new path of the directory. */
    Path archiveDirectory(String nodeId) throws IOException;

    void forget(String nodeId) throws IOException;

    /** The node's last message, if it is known here. */
    Optional<String> lastMessage(String nodeId);

    /** A cluster that no {@code gm up} on this machine runs, found through some of its nodes. */
    record Remote(List<HostPort> nodes) implements NodeHosting {
        @Override
        public Optional<Observation.LocalState> localState(String nodeId) {
            return Optional.empty();
        }

        @Override
        public void write(LocalNode node) {
            throw notHere();
        }

        @Override
        public Path archiveDirectory(String nodeId) {
            throw notHere();
        }

        @Override
        public void forget(String nodeId) {
            throw notHere();
        }

        @Override
        public Optional<String> lastMessage(String nodeId) {
            return Optional.empty();
        }

        private static IllegalStateException notHere() {
            return new IllegalStateException("the node does not run here");
        }
    }
}
