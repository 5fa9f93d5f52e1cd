package io.groupmembership.node.identity;

import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.RestoreFile;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds what is missing in a cluster file that a person wrote. */
final class ClusterFileCheck {
    private static final int MAX_PORT = 65_535;

    private ClusterFileCheck() {}

    /** Describes the first missing or impossible value. */
    static Optional<String> flaw(ClusterFile cluster) {
        return required("clusterId", cluster.clusterId())
                .or(() -> required("nodes", cluster.nodes()))
                .or(() -> ofNodes(cluster));
    }

    static Optional<String> flaw(RestoreFile restore) {
        return required("cluster", restore.cluster())
                .or(() -> required("restored", restore.restored()))
                .or(() -> flaw(restore.cluster()))
                .or(() -> restore.cluster().node(restore.nodeId()).isPresent()
                        ? Optional.empty()
                        : Optional.of("nodeId must be one of the nodes"));
    }

    private static Optional<String> ofNodes(ClusterFile cluster) {
        return IntStream.range(0, cluster.nodes().size())
                .boxed()
                .flatMap(i -> flaw(cluster.nodes().get(i)).map(flaw -> "nodes[" + i + "]." + flaw).stream())
                .findFirst();
    }

    private static Optional<String> flaw(ClusterFile.Node node) {
        return required("nodeId", node.nodeId())
                .or(() -> required("peerId", node.peerId()))
                .or(() -> required("host", node.host()))
                .or(() -> port("httpPort", node.httpPort()))
                .or(() -> port("peerPort", node.peerPort()))
                .or(() -> port("clientPort", node.clientPort()))
                .or(() -> port("udpPort", node.udpPort()))
                .or(() -> port("adminPort", node.adminPort()))
                .or(() -> port("raftAdminPort", node.raftAdminPort()));
    }

    private static Optional<String> required(String name, @Nullable Object value) {
        return value == null ? Optional.of(name + " is required") : Optional.empty();
    }

    /** Checks a port's range. This also finds a missing port, which was read as 0. */
    private static Optional<String> port(String name, int port) {
        return port >= 1 && port <= MAX_PORT
                ? Optional.empty()
                : Optional.of(name + " must be a port from 1 to " + MAX_PORT);
    }
}
