package io.groupmembership.cli.local;

import io.groupmembership.cli.show.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Which {@code gm up} runs a cluster: the content of {@code up.json}, which exists while it runs.
 *
 * @param pid the process of {@code gm up}
 * @param startedAtMillis when that process began
 * @param ready whether a majority of the nodes has been ready since the start
 * @param nodes the process of each node
 * @param nodesStartedAtMillis when each of these processes began
 * @param nodesRevision the revision of the {@link LocalNodes} that this cluster has applied: nodes that had to end have ended
 */
public record UpPidFile(
        long pid,
        long startedAtMillis,
        boolean ready,
        Map<String, Long> nodes,
        Map<String, Long> nodesStartedAtMillis,
        long nodesRevision) {
    /** Describes the running cluster, from the process that runs it. */
    public static UpPidFile of(LocalCluster cluster, boolean ready) {
        ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current());
        Map<String, Long> starts = new LinkedHashMap<>();
        Map<String, Long> pids = cluster.pids();
        pids.forEach((nodeId, pid) -> ProcessHandle.of(pid)
                .ifPresent(process ->
                        starts.put(nodeId, ProcessIdentity.of(process).startedAtMillis())));
        return new UpPidFile(
                self.pid(),
                self.startedAtMillis(),
                ready,
                pids,
                starts,
                cluster.nodes().revision());
    }

    /** Reads the file; empty if it is missing or unreadable. */
    public static Optional<UpPidFile> read(Path file) {
        try {
            return Files.exists(file)
                    ? Optional.of(Json.readFile(Files.readAllBytes(file), UpPidFile.class))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    public void write(Path file) throws IOException {
        ClusterDirectory.write(file, this);
    }

    /** The process of {@code gm up}, if it still runs. */
    public Optional<ProcessHandle> supervisor() {
        return new ProcessIdentity(pid, startedAtMillis).find();
    }

    /** The process of a node, if it still runs. */
    public Optional<ProcessHandle> node(String nodeId) {
        Long nodePid = nodes.get(nodeId);
        Long start = nodesStartedAtMillis.get(nodeId);
        return nodePid == null || start == null ? Optional.empty() : new ProcessIdentity(nodePid, start).find();
    }
}
