package io.groupmembership.e2e.processes;

import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.local.LocalPorts;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Three nodes with TLS, the JVM arguments of their image and a CPU quota, a crowd of agents, and bystanders. */
final class OverloadRig implements StartedResources.Part, AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final String NAMESPACE = "/v1/namespaces/default/";

    final BystanderAgents bystanders;
    final CrowdProcess crowd;
    private final LocalCluster nodes;
    private final Map<String, Integer> healthPorts = new HashMap<>();
    private final List<CpuQuota> quotas = new ArrayList<>();
    private final AtomicInteger sidecars = new AtomicInteger();
    private final SSLContext trust;
    private final HttpClient client;

    /**
     * @param agents the root of the build whose agents run
     * @param crowdOptions further arguments of the load tool's {@code ScriptedCrowd}
     */
    OverloadRig(Path directory, NodeLaunch launch, Path agents, int members, String... crowdOptions) throws Exception {
        nodes = LocalCluster.create(
                directory.resolve("cluster"), LocalPorts.fromBase(FreePorts.clusterBase(), 3), launch);
        try {
            nodes.useTls();
            if (launch.nodeJar().startsWith(BuildHome.PATH)) {
                for (String node : nodes.nodeIds()) {
                    healthPorts.put(node, FreePorts.next());
                }
            }
            startNodes();
            nodes.awaitReady(TIMEOUT);
            trust = ReloadingTls.of(new TlsFiles(ca(), Optional.empty(), Optional.empty()))
                    .sslContext();
            client = HttpClient.newBuilder().sslContext(trust).build();
            String urls = String.join(",", urls());
            Path tokens = Files.createDirectory(directory.resolve("tokens"));
            Path token = Files.writeString(tokens.resolve("bystander"), FakeApiServer.tokenOf("bystander"));
            bystanders = new BystanderAgents(agents, directory, urls, List.of("--ca=" + ca(), "--token-file=" + token));
            List<String> command =
                    new ArrayList<>(CrowdProcess.agentsOf(agents, members, urls, ca().toString(), tokens.toString()));
            command.addAll(List.of(crowdOptions));
            crowd = CrowdProcess.start(command, directory.resolve("crowd.log"));
        } catch (Exception e) {
            nodes.close();
            throw e;
        }
        StartedResources.add(this);
    }

    private void startNodes() throws IOException {
        for (int node = 0; node < nodes.nodeIds().size(); node++) {
            start(node);
        }
    }

    void start(int node) throws IOException {
        String nodeId = nodes.nodeIds().get(node);
        nodes.start(
                nodeId,
                Stream.ofNullable(healthPorts.get(nodeId))
                        .map(port -> "-Dgm.health-port=" + port)
                        .toArray(String[]::new));
    }

    void awaitReady(Duration timeout) throws InterruptedException {
        nodes.awaitReady(timeout);
    }

    Path ca() {
        return nodes.directory().tls().certificates().bundleFile();
    }

    List<String> urls() {
        return nodes.urls().stream().map(URI::toString).toList();
    }

    /** Starts a sidecar with the variables that the webhook gives it, as a pod that the crowd does not use. */
    Process startSidecar(List<String> command, Path directory, int localApiPort) throws IOException {
        int number = 900_000 + sidecars.incrementAndGet();
        String pod = "m" + number;
        String heartbeats = "127.0.0.1:" + FreePorts.next();
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        Map<String, String> variables = builder.environment();
        variables.keySet().removeIf(name -> name.startsWith("GM_"));
        variables.put("GM_NAMESPACE", "default");
        variables.put("GM_GROUP", "crowd-" + number / 100);
        variables.put("GM_MEMBER_ID", pod);
        variables.put("GM_POD_UID", pod);
        variables.put("GM_POD_IP", "127.0.0.1");
        variables.put("GM_SERVER", urls().getFirst().replace("127.0.0.1", "localhost"));
        variables.put("GM_ADDRESS", "127.0.0.1:9");
        variables.put("GM_HEARTBEAT_ADDRESS", heartbeats);
        variables.put("GM_PROBE_LISTEN", heartbeats);
        variables.put("GM_LISTEN", "127.0.0.1:" + localApiPort);
        variables.put("GM_WHEN_REPLACED", "wait");
        variables.put("GM_CA", ca().toString());
        Path token = Files.writeString(directory.resolve("token"), FakeApiServer.tokenOf(pod));
        variables.put("GM_TOKEN_FILE", token.toString());
        return builder.start();
    }

    List<Long> pids() {
        return List.copyOf(nodes.pids().values());
    }

    void limit(int millicores) throws IOException {
        quotas.addAll(CpuQuota.ofEach(pids(), millicores));
    }

    /** Kills all nodes, starts them with this quota, and waits as the startup probe does. */
    void restart(int millicores) throws IOException {
        nodes.close();
        startNodes();
        limit(millicores);
        for (int port : healthPorts.values()) {
            URI live = URI.create("http://127.0.0.1:" + port + "/q/health/live");
            await().atMost(TIMEOUT).until(() -> KubeletProbes.passes(live, trust));
        }
    }

    /** Kills all nodes, and adds this many entries to their logs. */
    void killWithOldLog(int entries) throws IOException {
        nodes.close();
        OldLog.extend(
                nodes.nodeIds().stream()
                        .map(node -> new RaftFiles(
                                nodes.directory().nodeDirectory(node),
                                nodes.file().clusterId()))
                        .toList(),
                entries);
    }

    KubeletProbes probe() {
        return new KubeletProbes(
                healthPorts.isEmpty()
                        ? nodes.urls()
                        : healthPorts.values().stream()
                                .map(port -> URI.create("http://127.0.0.1:" + port))
                                .toList(),
                trust);
    }

    /** Moves the lead of the pair. Returns the seconds until the other command runs, at most {@link #TIMEOUT}. */
    double handOver() throws IOException, InterruptedException {
        return bystanders.handOver(body -> send(0, "POST", "groups/pair/leaders", body), TIMEOUT);
    }

    void kill(int node) {
        nodes.kill(nodes.nodeIds().get(node));
    }

    /** The lines of the first node's metrics that match. */
    List<String> metrics(String pattern) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(nodes.urls().getFirst().resolve("/q/metrics"))
                .timeout(TIMEOUT)
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofLines())
                .body()
                .filter(line -> line.matches(pattern))
                .toList();
    }

    boolean handshakesWait() throws IOException, InterruptedException {
        return !metrics("gm_tls_handshakes_waiting [1-9].*").isEmpty();
    }

    /** Returns whether the node has accepted the request. */
    boolean send(int node, String method, String path, byte[] body) throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(nodes.urls().get(node).resolve(NAMESPACE + path))
                .timeout(Duration.ofSeconds(10))
                .header("Authorization", "Bearer " + FakeApiServer.tokenOf("rig"))
                .header("Content-Type", path.startsWith("kv/") ? "application/octet-stream" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() < 300;
        } catch (IOException _) {
            return false;
        }
    }

    static double secondsSince(Instant then) {
        return Duration.between(then, Instant.now()).toMillis() / 1e3;
    }

    @Override
    public void end() {
        crowd.process().destroyForcibly();
        bystanders.end();
        client.shutdownNow();
        nodes.close();
        quotas.forEach(CpuQuota::remove);
    }

    @Override
    public void close() {
        end();
    }

    @Override
    public String lastWords() {
        return nodes.nodeIds().stream()
                .map(node -> FileTail.of(nodes.directory().logFile(node)))
                .collect(Collectors.joining("\n"));
    }
}
