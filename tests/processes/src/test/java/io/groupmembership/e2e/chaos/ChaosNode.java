package io.groupmembership.e2e.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.processes.BuildHome;
import io.groupmembership.e2e.processes.FileTail;
import io.groupmembership.e2e.processes.Signal;
import io.groupmembership.protocol.cluster.NodePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One node of a {@link ChaosCluster}: its network namespace, its volume and, while it runs, its process. Thread-safe.
 */
final class ChaosNode {
    static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";
    static final List<String> QUICK_SETTINGS = List.of(
            // some cores run all nodes and their clients: an election must not come from that
            "-Dgm.election-timeout=400ms",
            "-Dgm.node-timeout=1s",
            "-Dgm.tick=250ms",
            "-Dgm.request-timeout=3s",
            "-Dgm.snapshot-entries=2000");

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(20);

    final int place;
    final String nodeId;
    private final NodeLaunch launch;
    private final Network network;
    private final Path directory;
    private final Path volume;
    private final Map<String, String> environment;
    private final Optional<NamedHosts> hosts;
    private Optional<LogPipe> output = Optional.empty();
    private @Nullable Process process;
    private boolean paused;

    /**
     * @param directory for its log
     * @param volume where its data is, below
     * @param hosts empty for IP addresses, plain text, and a log without a pipe
     */
    ChaosNode(
            int place,
            NodeLaunch launch,
            Network network,
            Path directory,
            Path volume,
            Map<String, String> environment,
            Optional<NamedHosts> hosts) {
        this.place = place;
        this.nodeId = "node-" + place;
        this.launch = launch;
        this.network = network;
        this.directory = directory;
        this.volume = volume;
        this.environment = environment;
        this.hosts = hosts;
    }

    /** For a node with little state. */
    static NodeLaunch small() {
        return smallWithDefaultSettings().with(QUICK_SETTINGS);
    }

    static NodeLaunch smallWithDefaultSettings() {
        return NodeLaunch.ofHome(BuildHome.PATH).with("-Xms32m", "-Xmx192m", "-XX:-UsePerfData", QUICK_COMPILER);
    }

    static NodePorts ports() {
        return NodePorts.ofBase(NodePorts.DEFAULT_BASE);
    }

    NodeApi api() {
        return apiAt(ports().http());
    }

    NodeApi admin() {
        return apiAt(ports().admin());
    }

    private NodeApi apiAt(int port) {
        String address = network.address(place) + ":" + port;
        return hosts.map(named -> new NodeApi(URI.create("https://" + address), named.client()))
                .orElseGet(() -> new NodeApi(URI.create("http://" + address)));
    }

    private String host() {
        return hosts.isPresent() ? NameServers.name(place) : network.address(place);
    }

    /** This node's part of a Raft configuration. */
    Map<String, String> peer(String peerId) {
        String host = host() + ":";
        return Map.of(
                "peerId", peerId,
                "address", host + ports().peer(),
                "clientAddress", host + ports().client(),
                "adminAddress", host + ports().raftAdmin());
    }

    /** What the node says of the Raft group. */
    JsonNode raft() throws IOException, InterruptedException {
        return admin().get("/v1/raft").json();
    }

    /** @param probe live or ready */
    boolean passesProbe(String probe) throws InterruptedException {
        try {
            return api().get("/q/health/" + probe).status() == 200;
        } catch (IOException _) {
            return false;
        }
    }

    // ---- life and death

    synchronized void start() throws IOException {
        if (isRunning()) {
            return;
        }
        List<String> command = new ArrayList<>();
        hosts.ifPresent(named -> command.addAll(named.dns().commandPrefix()));
        command.add(launch.java().toString());
        launch.jvmArguments().ifPresent(file -> command.add("@" + file));
        launch.aotCache().ifPresent(file -> command.add("-XX:AOTCache=" + file));
        command.addAll(NodeLaunch.SILENT_CACHE);
        command.add("-Dgm.access=open");
        command.addAll(launch.extraJvmArguments());
        command.add("-Dgm.node-id=" + nodeId);
        command.add("-Dgm.host=" + host());
        command.add(
                hosts.map(named -> "-Dgm.tls-dir=" + named.tlsDirectory(place)).orElse("-Dgm.insecure=true"));
        command.add("-Dgm.data-dir=" + data());
        command.add("-jar");
        command.add(launch.nodeJar().toString());
        ProcessBuilder builder = new ProcessBuilder(network.at(place, command))
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("GM_"));
        builder.environment().putAll(environment);
        if (hosts.isPresent()) {
            output.ifPresent(LogPipe::discardIfBlocked);
            LogPipe pipe = new LogPipe(builder, log());
            output = Optional.of(pipe);
            process = pipe.writer;
        } else {
            process = builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
        }
        paused = false;
    }

    synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    synchronized Optional<Long> pid() {
        return Optional.ofNullable(process).filter(Process::isAlive).map(Process::pid);
    }

    synchronized boolean isPaused() {
        return paused;
    }

    /** Whether it has ended by itself within the timeout. */
    boolean awaitEnd(Duration timeout) throws InterruptedException {
        Process running;
        synchronized (this) {
            running = process;
        }
        return running == null || running.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    synchronized void kill() {
        Process running = process;
        if (running == null) {
            return;
        }
        running.destroyForcibly();
        output.ifPresent(LogPipe::discardIfBlocked);
        try {
            if (!running.waitFor(KILL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException(nodeId + " does not end, even when killed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process = null;
    }

    synchronized void pause() throws IOException, InterruptedException {
        if (process != null && process.isAlive() && !paused) {
            Signal.STOP.to(process.pid());
            paused = true;
        }
    }

    synchronized void resume() throws IOException, InterruptedException {
        if (process != null && process.isAlive() && paused) {
            Signal.CONT.to(process.pid());
        }
        paused = false;
    }

    synchronized void blockOutput() throws IOException, InterruptedException {
        output.orElseThrow().block();
    }

    synchronized void unblockOutput() throws IOException, InterruptedException {
        if (output.isPresent()) {
            output.get().unblock();
        }
    }

    /** Its volume is lost; the process must have ended. */
    void wipe() throws IOException {
        if (!Files.exists(data())) {
            return;
        }
        try (var files = Files.walk(data())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    Path data() {
        return volume.resolve("data");
    }

    Path log() {
        return directory.resolve(nodeId + ".log");
    }

    String lastWords() {
        return FileTail.of(log());
    }
}
