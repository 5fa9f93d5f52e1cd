package io.groupmembership.cli.local;

import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The ports of the nodes of a cluster on this machine. */
public final class LocalPorts {
    /**
     * Free ports are chosen from here up, below those of tests and of outgoing connections.
     * The volumes of old releases in the tests have fixed ports below this one.
     */
    private static final int FREE_FROM = 12_000;

    private static final int RANGES = 9;
    private static final int RANGE_PORTS = 100;
    private static final int FREE_ATTEMPTS = 200;

    /** The first nine nodes have their six ports in one block; the ports of further nodes come after it. */
    private static final int PLACES_IN_ROW = 9;

    private static final int ROW_PORTS = 60;
    private static final int ROWS = 8;

    private static @Nullable ServerSocket guard;

    private LocalPorts() {}

    /** A port and what it is for, such as "Raft of node-1". */
    public record Use(int port, boolean udp, String purpose) {}

    /** The ports of nodes 1 to n: those of node i start at base + i. */
    public static List<NodePorts> fromBase(int base, int nodes) {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(i -> NodePorts.ofBase(base + i))
                .toList();
    }

    /** Ports that were free just now, for training runs. A second call may return the same ports. */
    public static List<NodePorts> free(int nodes) {
        int from = reserveRange() + 1;
        int to = from + RANGE_PORTS - ROW_PORTS;
        for (int attempt = 0; attempt < FREE_ATTEMPTS; attempt++) {
            int base = ThreadLocalRandom.current().nextInt(from, to);
            List<NodePorts> plan = fromBase(base, nodes);
            boolean free = plan.stream()
                    .flatMap(ports -> uses(ports.of("node", "node", "127.0.0.1")).stream())
                    .allMatch(use -> PortCheck.isFree("127.0.0.1", use));
            if (free) {
                return plan;
            }
        }
        throw new IllegalStateException("no free range of ports between " + from + " and " + to);
    }

    /**
     * Reserves a range of ports for this process by listening on its first port, and returns that port. Without ranges,
     * parallel runs would take each other's ports, because those of a node that was just killed look free.
     */
    private static synchronized int reserveRange() {
        int start = ThreadLocalRandom.current().nextInt(RANGES);
        for (int i = 0; guard == null && i < RANGES; i++) {
            int first = FREE_FROM + (start + i) % RANGES * RANGE_PORTS;
            try {
                guard = new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
            } catch (IOException _) {
                // another process has this range
            }
        }
        if (guard == null) {
            throw new IllegalStateException("too many training runs at once: at most " + RANGES);
        }
        return guard.getLocalPort();
    }

    /**
     * Finds free ports for one more node of a cluster.
     *
     * @param base the port below the first node's
     * @param others the nodes that already have ports, running or not; their ports are not used again
     * @return empty if other programs use at least one port of every possible block
     */
    static Optional<LocalNode> allocate(int base, String nodeId, List<LocalNode> others) {
        Set<Integer> given = others.stream().map(LocalNode::httpPort).collect(Collectors.toSet());
        int number = nodeId.matches("node-[1-9]") ? nodeId.charAt(nodeId.length() - 1) - '0' : 1;
        IntStream rows = IntStream.range(0, ROWS)
                .flatMap(row -> IntStream.rangeClosed(1, PLACES_IN_ROW).map(place -> base + row * ROW_PORTS + place));
        return IntStream.concat(IntStream.of(base + number), rows)
                .boxed()
                .filter(port -> port <= NodePorts.MAX_BASE && !given.contains(port))
                .map(port -> new LocalNode(nodeId, "127.0.0.1", port, false, 1, "", LocalNode.State.RUNNING))
                .filter(node -> uses(node.addresses()).stream().allMatch(use -> PortCheck.isFree(node.host(), use)))
                .findFirst();
    }

    /** What each port of a node is for. */
    static List<Use> uses(ClusterFile.Node node) {
        String nodeId = node.nodeId();
        return List.of(
                new Use(node.httpPort(), false, "HTTP API of " + nodeId),
                new Use(node.peerPort(), false, "Raft of " + nodeId),
                new Use(node.clientPort(), false, "forwarded requests of " + nodeId),
                new Use(node.udpPort(), true, "heartbeats of " + nodeId),
                new Use(node.adminPort(), false, "admin API of " + nodeId),
                new Use(node.raftAdminPort(), false, "Raft administration of " + nodeId));
    }
}
