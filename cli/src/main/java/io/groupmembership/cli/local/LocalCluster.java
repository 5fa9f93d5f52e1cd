package io.groupmembership.cli.local;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A cluster of node processes on this machine. It starts and ends them only when told: a node that dies stays dead
 * until the caller restarts it. Its state is kept in its directory.
 *
 * <p>Thread-safe.
 */
public final class LocalCluster implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private final ClusterDirectory directory;
    private final ClusterFile cluster;
    private final NodeLaunch launch;
    private volatile LocalNodes nodes;
    private final Map<String, NodeProcess> processes = new LinkedHashMap<>();

    private LocalCluster(ClusterDirectory directory, ClusterFile cluster, LocalNodes nodes, NodeLaunch launch) {
        this.nodes = nodes;
        this.directory = directory;
        this.cluster = cluster;
        this.launch = launch;
    }

    /** Creates a new cluster in a directory that has none; starts nothing. */
    public static LocalCluster create(Path directory, List<NodePorts> nodes, NodeLaunch launch) throws IOException {
        ClusterDirectory place = new ClusterDirectory(directory);
        if (place.read().isPresent()) {
            throw new CliFailure(ExitCode.ERROR, place.path() + " already has a cluster");
        }
        ClusterFile cluster = ClusterDirectory.newClusterFile("local", nodes);
        place.create(cluster, TimingProfile.USUAL);
        return new LocalCluster(place, cluster, LocalNodes.of(cluster), launch);
    }

    /** Opens the cluster of a directory, and adds files that older versions did not create; starts nothing. */
    public static LocalCluster open(Path directory, NodeLaunch launch) throws IOException {
        ClusterDirectory place = new ClusterDirectory(directory);
        ClusterFile cluster = place.read()
                .orElseThrow(() -> new CliFailure(
                        ExitCode.NOT_FOUND, "no cluster in " + place.path() + ": create one with gm up"));
        place.refuseLostIdentities(cluster);
        SecurityOptionRules.decide(
                place, place.savedOptions(), place.impliedOptions(), SecurityOptionRules.Requested.NOTHING);
        place.ensureSecrets();
        return new LocalCluster(
                place, cluster, place.nodes(cluster), launch.with(place.timing().jvmArguments()));
    }

    /** Creates certificates, so that the nodes use TLS only. Call this before the first start. */
    public void useTls() throws IOException {
        SecurityOptions saved = directory.savedOptions();
        directory.saveOptions(new SecurityOptions(true, saved.policy(), saved.open()));
    }

    public ClusterDirectory directory() {
        return directory;
    }

    public ClusterFile file() {
        return cluster;
    }

    /** The nodes that should run. */
    public List<String> nodeIds() {
        return nodes.running().stream().map(LocalNode::nodeId).toList();
    }

    public LocalNodes nodes() {
        return nodes;
    }

    /** Replaces the list of nodes; starts and ends nothing. */
    public void setNodes(LocalNodes changed) {
        nodes = changed;
    }

    /** The base URL of a node's HTTP API. */
    public URI url(String nodeId) {
        return directory.connector().url(node(nodeId).http());
    }

    /** The base URL of a node's admin API. */
    public URI adminUrl(String nodeId) {
        return directory.connector().url(node(nodeId).admin());
    }

    public List<URI> urls() {
        return nodeIds().stream().map(this::url).toList();
    }

    /**
     * Starts a node that is not running and returns at once; {@link #awaitReady} waits for it.
     *
     * @param jvmArguments for this start only
     */
    public void start(String nodeId, String... jvmArguments) throws IOException {
        LocalNode node = node(nodeId);
        synchronized (processes) {
            NodeProcess before = processes.get(nodeId);
            if (before != null && before.isAlive()) {
                throw new IllegalStateException(nodeId + " is already running, as process " + before.pid());
            }
            SecurityOptions kept = directory.savedOptions();
            if (kept.tls() || directory.tls().isEnabled()) {
                directory.tls().ensureNodeCertificate(node, Instant.now());
            }
            List<String> command = launch.command(directory, kept, node, List.of(jvmArguments));
            processes.put(nodeId, NodeProcess.start(command, directory.logFile(nodeId)));
        }
    }

    public void startAll() throws IOException {
        for (String nodeId : nodeIds()) {
            start(nodeId);
        }
    }

    /** Asks a node to end (SIGTERM), and kills it after the timeout. Does nothing if it is not running. */
    public void stop(String nodeId, Duration timeout) {
        NodeProcess process = process(nodeId);
        if (process != null) {
            process.terminate();
            process.awaitEndOrKill(timeout);
        }
    }

    /** Asks all nodes to end, and kills those that still run after the timeout. Returns how many were killed. */
    public int stopAll(Duration timeout) {
        List<NodeProcess> running;
        synchronized (processes) {
            running = processes.values().stream().filter(NodeProcess::isAlive).toList();
        }
        running.forEach(NodeProcess::terminate);
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        int killed = 0;
        for (NodeProcess process : running) {
            Duration left = Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
            killed += process.awaitEndOrKill(left) ? 0 : 1;
        }
        return killed;
    }

    /** Kills a node (SIGKILL), and returns when it is gone. Does nothing if it is not running. */
    public void kill(String nodeId) {
        NodeProcess process = process(nodeId);
        if (process != null) {
            process.kill(KILL_TIMEOUT);
        }
    }

    public boolean isRunning(String nodeId) {
        NodeProcess process = process(nodeId);
        return process != null && process.isAlive();
    }

    /** The process ids of the running nodes. */
    public Map<String, Long> pids() {
        Map<String, Long> pids = new LinkedHashMap<>();
        synchronized (processes) {
            processes.forEach((nodeId, process) -> {
                if (process.isAlive()) {
                    pids.put(nodeId, process.pid());
                }
            });
        }
        return pids;
    }

    /** Completes with the exit status when the node's most recent process has ended. */
    public CompletableFuture<Integer> exit(String nodeId) {
        NodeProcess process = process(nodeId);
        if (process == null) {
            throw new IllegalStateException(nodeId + " was never started");
        }
        return process.exit();
    }

    /** Whether the node serves requests: it has a leader and is live. */
    public boolean isReady(String nodeId) {
        Connector connector = directory.connector();
        return isRunning(nodeId)
                && nodes.node(nodeId)
                        .filter(node -> Readiness.probe(connector, connector.url(node.http())) == Readiness.READY)
                        .isPresent();
    }

    /** Waits until all running nodes are ready. Fails if no node is running, if one ends, or after the timeout. */
    public void awaitReady(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        List<String> waiting = new ArrayList<>(pids().keySet());
        if (waiting.isEmpty()) {
            throw new IllegalStateException("no node is running");
        }
        while (true) {
            waiting.removeIf(this::isReady);
            if (waiting.isEmpty()) {
                return;
            }
            for (String nodeId : waiting) {
                if (!isRunning(nodeId)) {
                    throw new IllegalStateException(
                            nodeId + " ended with status " + exit(nodeId).getNow(-1) + ": " + lastLogLine(nodeId));
                }
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException(
                        waiting + " not ready after " + timeout.toMillis() + " ms: " + lastLogLine(waiting.getFirst()));
            }
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        }
    }

    /** The node's last message about itself, or else the last line of its log. */
    public String lastLogLine(String nodeId) {
        NodeProcess process = process(nodeId);
        return process == null ? NodeLog.lastMessage(directory.logFile(nodeId)) : process.lastMessage();
    }

    /** Kills all nodes that still run. */
    @Override
    public void close() {
        List<NodeProcess> all;
        synchronized (processes) {
            all = List.copyOf(processes.values());
        }
        all.forEach(process -> process.kill(KILL_TIMEOUT));
    }

    private LocalNode node(String nodeId) {
        return nodes.node(nodeId).orElseThrow(() -> new IllegalArgumentException("no node " + nodeId));
    }

    private @org.jspecify.annotations.Nullable NodeProcess process(String nodeId) {
        synchronized (processes) {
            return processes.get(nodeId);
        }
    }
}
