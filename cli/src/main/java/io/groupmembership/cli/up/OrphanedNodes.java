package io.groupmembership.cli.up;

import io.groupmembership.cli.local.ClusterDirectory;
import io.groupmembership.cli.local.UpPidFile;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Nodes that are still running after their {@code gm up} was killed. */
final class OrphanedNodes {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final ClusterDirectory directory;
    private final PrintStream out;

    OrphanedNodes(ClusterDirectory directory, PrintStream out) {
        this.directory = directory;
        this.out = out;
    }

    /** Stops and reports them; returns how many there were. Only call this while no {@code gm up} runs here. */
    int stop() {
        List<ProcessHandle> orphans = new ArrayList<>();
        UpPidFile.read(directory.upFile()).ifPresent(up -> {
            for (String nodeId : up.nodes().keySet()) {
                up.node(nodeId).ifPresent(process -> {
                    out.println("stopping " + nodeId + " (process " + process.pid()
                            + "), left over from a gm up that was killed");
                    orphans.add(process);
                });
            }
        });
        ProcessStopper.stop(orphans, STOP_TIMEOUT);
        return orphans.size();
    }
}
