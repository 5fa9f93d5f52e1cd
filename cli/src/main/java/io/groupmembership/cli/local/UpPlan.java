package io.groupmembership.cli.local;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Which cluster {@code gm up} runs: the existing one, or a new one. An existing cluster keeps its size, ports and
 * timing: the size and ports are in its Raft log, and its groups' policies were accepted for its timing.
 *
 * @param cluster the cluster to run
 * @param timing how fast its nodes detect failures
 * @param isNew whether its files must still be written
 */
public record UpPlan(ClusterFile cluster, TimingProfile timing, boolean isNew) {
    static final int DEFAULT_NODES = 3;
    private static final Set<Integer> SIZES = Set.of(1, 3, 5);

    /** The nodes to run, with their ports. */
    public List<ClusterFile.Node> nodesToRun(ClusterDirectory directory) throws IOException {
        return isNew
                ? cluster.nodes()
                : directory.nodes(cluster).running().stream()
                        .map(LocalNode::addresses)
                        .toList();
    }

    /**
     * @param existing the cluster in the directory
     * @param existingTiming the timing of that cluster
     * @param nodes the requested number of nodes, if given
     * @param basePort the requested port below the first node's, if given
     * @param fast whether fast timing was requested
     */
    public static UpPlan decide(
            Optional<ClusterFile> existing,
            TimingProfile existingTiming,
            Optional<Integer> nodes,
            Optional<Integer> basePort,
            boolean fast) {
        nodes.filter(n -> !SIZES.contains(n)).ifPresent(n -> {
            throw new CliFailure(ExitCode.USAGE, "--nodes " + n + ": a cluster has 1, 3 or 5 nodes");
        });
        basePort.filter(p -> p < NodePorts.MIN_BASE || p > NodePorts.MAX_BASE).ifPresent(p -> {
            throw new CliFailure(
                    ExitCode.USAGE,
                    "--base-port " + p + ": must be " + NodePorts.MIN_BASE + " to " + NodePorts.MAX_BASE);
        });
        if (existing.isEmpty()) {
            int base = basePort.orElse(NodePorts.DEFAULT_BASE);
            return new UpPlan(
                    ClusterDirectory.newClusterFile("local", LocalPorts.fromBase(base, nodes.orElse(DEFAULT_NODES))),
                    fast ? TimingProfile.FAST : TimingProfile.USUAL,
                    true);
        }
        ClusterFile cluster = existing.get();
        int size = cluster.nodes().size();
        nodes.filter(n -> n != size).ifPresent(n -> {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "this cluster was made with " + size + " nodes, not " + n
                            + ": omit --nodes (gm nodes add and remove"
                            + " change the size while it runs), or create another one: gm up --nodes " + n
                            + " --data ANOTHER_DIR --base-port 8700");
        });
        int base = cluster.nodes().getFirst().httpPort() - 1;
        basePort.filter(p -> p != base).ifPresent(p -> {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "this cluster keeps its ports, which start after " + base + ": omit --base-port, or"
                            + " create another one: gm up --data ANOTHER_DIR --base-port " + p);
        });
        if (fast && existingTiming != TimingProfile.FAST) {
            throw new CliFailure(
                    ExitCode.ERROR,
                    "this cluster was made without --fast, and keeps its timing: omit --fast, or create another"
                            + " one: gm up --fast --data ANOTHER_DIR --base-port 8700");
        }
        return new UpPlan(cluster, existingTiming, false);
    }
}
