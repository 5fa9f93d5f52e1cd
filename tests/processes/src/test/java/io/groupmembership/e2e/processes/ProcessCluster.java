package io.groupmembership.e2e.processes;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.local.LocalPorts;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three node processes with free ports and small heaps, and what tests do to them. */
final class ProcessCluster implements Nodes, StartedResources.Part {
    private static final int NODES = 3;

    /** Two cores run three nodes, the agents and these tests: an election must not come from that. */
    private static final List<String> TIMES =
            List.of("-Dgm.election-timeout=400ms", "-Dgm.node-timeout=1s", "-Dgm.tick=250ms");

    private static final List<String> SMALL = Stream.concat(
                    Stream.of("-Xms32m", "-Xmx192m", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"), TIMES.stream())
            .toList();

    private final LocalCluster local;
    private final Set<Long> paused = new HashSet<>();

    private ProcessCluster(LocalCluster local) {
        this.local = local;
    }

    /**
     * Makes a cluster and starts nothing.
     *
     * @param settings further JVM arguments of every node, as in -Dgm.request-timeout=2s
     */
    static ProcessCluster create(Path directory, String... settings) throws IOException {
        NodeLaunch launch = NodeLaunch.ofHome(BuildHome.PATH)
                .with(SMALL.toArray(String[]::new))
                .with(settings);
        return StartedResources.add(new ProcessCluster(
                LocalCluster.create(directory, LocalPorts.fromBase(FreePorts.clusterBase(), NODES), launch)));
    }

    /** Makes a cluster of a single node, and starts nothing. */
    static ProcessCluster ofOneNode(Path directory, String... settings) throws IOException {
        NodeLaunch launch = NodeLaunch.ofHome(BuildHome.PATH).with(SMALL).with(settings);
        return StartedResources.add(new ProcessCluster(
                LocalCluster.create(directory, LocalPorts.fromBase(FreePorts.clusterBase(), 1), launch)));
    }

    /**
     * Opens a cluster that was made by a command, and starts nothing.
     *
     * @param settings further JVM arguments of every node
     */
    static ProcessCluster open(Path directory, String... settings) throws IOException {
        NodeLaunch launch = NodeLaunch.ofHome(BuildHome.PATH)
                .with(SMALL.toArray(String[]::new))
                .with(settings);
        return StartedResources.add(new ProcessCluster(LocalCluster.open(directory, launch)));
    }

    /** Opens a cluster whose nodes now run as in a {@link DefaultPod}, and starts nothing. */
    static ProcessCluster openAsPods(Path directory, String... settings) throws IOException {
        NodeLaunch launch =
                DefaultPod.launch().with(TIMES.toArray(String[]::new)).with(settings);
        return StartedResources.add(new ProcessCluster(LocalCluster.open(directory, launch)));
    }

    /**
     * Makes a cluster whose nodes are those of an earlier release, below the root of its build. With the heap of their
     * image, they can't hold a full store of large values.
     */
    static ProcessCluster ofRelease(Path home, Path directory, int nodes, String... settings) throws IOException {
        NodeLaunch launch = NodeLaunch.ofHome(home)
                .with(SMALL.toArray(String[]::new))
                .with("-Xmx1g", NodeMemoryUsage.LOG_TRANSFERS)
                .with(settings);
        return StartedResources.add(new ProcessCluster(
                LocalCluster.create(directory, LocalPorts.fromBase(FreePorts.clusterBase(), nodes), launch)));
    }

    /** Opens a cluster whose nodes are now those of an earlier release, and starts nothing. */
    static ProcessCluster openAsRelease(Path home, Path directory) throws IOException {
        return StartedResources.add(new ProcessCluster(
                LocalCluster.open(directory, NodeLaunch.ofHome(home).with(SMALL))));
    }

    /** Makes a cluster with the default times, whose nodes accept a {@link Debugger}. */
    static ProcessCluster debugged(Path directory) throws IOException {
        NodeLaunch launch =
                NodeLaunch.ofHome(BuildHome.PATH).with("-Xmx192m", "-XX:TieredStopAtLevel=1", Debugger.OPTION);
        return StartedResources.add(new ProcessCluster(
                LocalCluster.create(directory, LocalPorts.fromBase(FreePorts.clusterBase(), NODES), launch)));
    }

    /** Makes a cluster whose nodes run on this java program. */
    static ProcessCluster ofJava(Path java, Path directory) throws IOException {
        NodeLaunch usual = NodeLaunch.ofHome(BuildHome.PATH).with(SMALL.toArray(String[]::new));
        NodeLaunch launch = new NodeLaunch(
                java, usual.nodeJar(), usual.jvmArguments(), usual.aotCache(), usual.extraJvmArguments());
        return StartedResources.add(new ProcessCluster(
                LocalCluster.create(directory, LocalPorts.fromBase(FreePorts.clusterBase(), NODES), launch)));
    }

    ProcessCluster startAll() throws IOException, InterruptedException {
        return startAll(TIMEOUT);
    }

    ProcessCluster startAll(Duration timeout) throws IOException, InterruptedException {
        local.startAll();
        local.awaitReady(timeout);
        return this;
    }

    // ---- who is who

    List<String> nodeIds() {
        return local.nodeIds();
    }

    List<String> runningNodeIds() {
        return nodeIds().stream().filter(local::isRunning).toList();
    }

    /** Where a node is. */
    ClusterFile.Node place(String nodeId) {
        return local.file().nodes().stream()
                .filter(node -> node.nodeId().equals(nodeId))
                .findFirst()
                .orElseThrow();
    }

    NodeApi api(String nodeId) {
        return new NodeApi(local.url(nodeId));
    }

    @Override
    public List<NodeApi> apis() {
        return runningNodeIds().stream().map(this::api).toList();
    }

    /** The API for operators. */
    NodeApi admin(String nodeId) {
        return new NodeApi(local.adminUrl(nodeId));
    }

    URI url(String nodeId) {
        return local.url(nodeId);
    }

    String urls() {
        return local.urls().stream().map(URI::toString).collect(Collectors.joining(","));
    }

    /** The node that all running nodes take for the leader, once they do. */
    String leader() {
        return await().atMost(TIMEOUT).ignoreExceptions().until(this::agreedLeader, leader -> !leader.isEmpty());
    }

    private String agreedLeader() throws IOException, InterruptedException {
        Set<String> leaders = new HashSet<>();
        for (NodeApi node : apis()) {
            JsonNode leader = node.get("/v1/raft").json().path("leader");
            leaders.add(leader.asText(""));
        }
        String leader = leaders.size() == 1 ? leaders.iterator().next() : "";
        return local.nodeIds().contains(leader) && local.isRunning(leader) ? leader : "";
    }

    List<String> followers() {
        String leader = leader();
        return runningNodeIds().stream().filter(node -> !node.equals(leader)).toList();
    }

    String otherThan(String... nodeIds) {
        return runningNodeIds().stream()
                .filter(node -> !Arrays.asList(nodeIds).contains(node))
                .findFirst()
                .orElseThrow();
    }

    // ---- life and death

    void kill(String... nodeIds) {
        for (String nodeId : nodeIds) {
            local.kill(nodeId);
        }
    }

    /** Kills all nodes, so fast that none sees the others go. */
    void killAll() throws IOException, InterruptedException {
        for (long pid : List.copyOf(local.pids().values())) {
            Signal.KILL.to(pid);
        }
        nodeIds().forEach(local::kill);
    }

    void terminate(String nodeId) throws IOException, InterruptedException {
        Signal.TERM.to(pid(nodeId));
    }

    void pause(String nodeId) throws IOException, InterruptedException {
        paused.add(pid(nodeId));
        Signal.STOP.to(pid(nodeId));
    }

    void resume(String nodeId) throws IOException, InterruptedException {
        Signal.CONT.to(pid(nodeId));
        paused.remove(pid(nodeId));
    }

    Collection<Long> pids() {
        return local.pids().values();
    }

    long pid(String nodeId) {
        return Objects.requireNonNull(local.pids().get(nodeId), () -> nodeId + " does not run");
    }

    /** Starts a node and returns at once. */
    void start(String nodeId, String... settings) throws IOException {
        local.start(nodeId, settings);
    }

    /** Starts nodes and waits until all that run are ready. */
    void restart(String... nodeIds) throws IOException, InterruptedException {
        for (String nodeId : nodeIds) {
            local.start(nodeId);
        }
        local.awaitReady(TIMEOUT);
    }

    /** Waits until a node has ended by itself; its exit status. */
    int exitStatus(String nodeId) throws Exception {
        return local.exit(nodeId).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    boolean isRunning(String nodeId) {
        return local.isRunning(nodeId);
    }

    boolean isReady(String nodeId) {
        return local.isReady(nodeId);
    }

    // ---- files

    Path data(String nodeId) {
        return local.directory().nodeDirectory(nodeId);
    }

    RaftFiles files(String nodeId) {
        return new RaftFiles(data(nodeId), local.file().clusterId());
    }

    Path log(String nodeId) {
        return local.directory().logFile(nodeId);
    }

    /** What the node said last in a line of its own. */
    String lastWord(String nodeId) {
        return local.lastLogLine(nodeId);
    }

    @Override
    public void end() {
        paused.clear();
        local.close();
    }

    @Override
    public String lastWords() {
        return nodeIds().stream().map(node -> FileTail.of(log(node))).collect(Collectors.joining("\n"));
    }
}
