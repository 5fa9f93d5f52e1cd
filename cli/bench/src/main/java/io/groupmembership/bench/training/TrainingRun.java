package io.groupmembership.bench.training;

import static io.groupmembership.bench.training.AotProgram.STEP_TIMEOUT;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.http.ApiClient;
import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.local.LocalPorts;
import io.groupmembership.cli.local.LocalTls;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.client.http.Request;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.tls.TlsException;
import io.groupmembership.protocol.tls.TlsFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lets the programs do their usual work for some seconds, while they record which classes they load.
 *
 * <ol>
 *   <li>Three nodes start. An operator starts and leads, in a stub of Kubernetes, and injects a sidecar.
 *   <li>The first node restarts, and records from then on.
 *   <li>An agent joins, and answers heartbeats and requests while its group changes.
 *   <li>The nodes serve clients and move the leadership.
 *   <li>The programs that record are stopped, which makes them write their recordings.
 * </ol>
 */
final class TrainingRun implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Path work;
    private final boolean pods;
    private final PrintStream out;
    private final LocalCluster cluster;
    private final String recorded;
    private final List<AotProgram.Running> started = new ArrayList<>();
    private @Nullable StubKubernetes kubernetes;

    // the ports of a fourth node, which does not run
    private final String agentApi;
    private final String agentProbes;
    private final String unanswered;
    private final int operatorWebhook;
    private final int operatorProbes;
    private final int nodeProbes;

    /** @param pods whether to run as in pods: with TLS and Kubernetes access, and an agent without a command */
    TrainingRun(Path work, NodeLaunch launch, boolean pods, PrintStream out) throws IOException {
        this.work = work;
        this.pods = pods;
        this.out = out;
        List<NodePorts> ports = LocalPorts.free(NODES + 1);
        NodePorts spare = ports.getLast();
        agentApi = "127.0.0.1:" + spare.http();
        agentProbes = "127.0.0.1:" + spare.peer();
        unanswered = "127.0.0.1:" + spare.udp();
        operatorWebhook = spare.client();
        operatorProbes = spare.admin();
        nodeProbes = spare.raftAdmin();
        cluster = LocalCluster.create(work.resolve("cluster"), ports.subList(0, NODES), launch);
        recorded = cluster.nodeIds().getFirst();
    }

    void record(Optional<AotProgram> node, Optional<AotProgram> agent, Optional<AotProgram> operator)
            throws IOException, InterruptedException, TlsException {
        List<String> settings = pods ? prepareKubernetes() : List.of();
        for (String nodeId : cluster.nodeIds()) {
            // it ends before the second compiler pays off
            start(nodeId, settings, List.of("-XX:TieredStopAtLevel=1"));
        }
        TrainingRequests requests = new TrainingRequests(cluster, recorded, unanswered, out);
        if (operator.isPresent()) {
            runOperator(operator.get(), requests);
        }
        cluster.awaitReady(STEP_TIMEOUT);
        if (node.isPresent()) {
            requests.toNode(1);
            cluster.stop(recorded, STEP_TIMEOUT);
            start(recorded, settings, node.get().recordingArguments());
            cluster.awaitReady(STEP_TIMEOUT);
        }
        requests.moveLeadership(recorded);
        requests.toNode(1);
        requests.toProbes(URI.create("http://127.0.0.1:" + nodeProbes));
        if (agent.isPresent()) {
            runAgent(agent.get(), requests);
        }
        // they write their recordings while the nodes go on
        started.forEach(program -> program.process().destroy());
        if (node.isPresent()) {
            for (String leader : List.of(cluster.nodeIds().getLast(), recorded)) {
                requests.moveLeadership(leader);
                requests.toNode(5);
            }
        }
        for (AotProgram.Running program : started) {
            program.awaitEnd();
        }
        if (node.isPresent()) {
            cluster.stop(recorded, STEP_TIMEOUT);
        }
    }

    private void start(String nodeId, List<String> settings, List<String> jvmArguments) throws IOException {
        List<String> all = new ArrayList<>(settings);
        if (nodeId.equals(recorded)) {
            all.add("-Dgm.health-port=" + nodeProbes);
        }
        all.addAll(jvmArguments);
        cluster.start(nodeId, all.toArray(String[]::new));
    }

    /** Turns TLS on, and starts the API server. Returns the settings with which nodes use it. */
    private List<String> prepareKubernetes() throws IOException, TlsException {
        cluster.useTls();
        LocalTls tls = cluster.directory().tls();
        tls.ensureNodeCertificate(cluster.nodes().node(recorded).orElseThrow(), Instant.now());
        TlsFiles certificate = TlsFiles.in(tls.certificates().directory(recorded));
        kubernetes = new StubKubernetes(certificate);
        Files.copy(certificate.ca(), work.resolve("ca.crt"));
        Files.writeString(work.resolve("token"), "header.claims.signature");
        return List.of(
                "-Dgm.access=kubernetes",
                "-Dgm.kubernetes-url=" + kubernetes.url(),
                "-Dgm.kubernetes-credentials=" + work);
    }

    private void runOperator(AotProgram program, TrainingRequests requests) throws IOException, InterruptedException {
        Map<String, String> settings = new HashMap<>();
        settings.put("GM_ROLE", "controller");
        settings.put("OPERATOR_NAMESPACE", "groupmembership-system");
        settings.put("KUBERNETES_MASTER", Objects.requireNonNull(kubernetes).url());
        settings.put("KUBERNETES_CERTS_CA_FILE", work.resolve("ca.crt").toString());
        settings.put("KUBERNETES_AUTH_TOKEN", "token");
        // it must never find the Kubernetes of the user or of the build machine
        settings.put("KUBERNETES_AUTH_TRYKUBECONFIG", "false");
        settings.put("KUBERNETES_AUTH_TRYSERVICEACCOUNT", "false");
        settings.put("QUARKUS_HTTP_PORT", Integer.toString(operatorWebhook));
        settings.put("QUARKUS_MANAGEMENT_HOST", "127.0.0.1");
        settings.put("QUARKUS_MANAGEMENT_PORT", Integer.toString(operatorProbes));
        AotProgram.Running operator = program.record(settings, List.of());
        started.add(operator);
        URI probes = URI.create("http://127.0.0.1:" + operatorProbes);
        awaitReady(operator, probes, "/q/health/ready");
        requests.toOperator(probes, URI.create("http://127.0.0.1:" + operatorWebhook));
    }

    private void runAgent(AotProgram program, TrainingRequests requests) throws IOException, InterruptedException {
        URI node = cluster.url(recorded);
        Map<String, String> settings = new HashMap<>();
        // a name, as in a pod, so that the agent looks it up
        settings.put("GM_SERVER", node.getScheme() + "://localhost:" + node.getPort());
        settings.put("GM_NAMESPACE", TrainingRequests.NAMESPACE);
        settings.put("GM_GROUP", TrainingRequests.GROUP);
        settings.put("GM_MEMBER_ID", "agent");
        settings.put("GM_LISTEN", agentApi);
        settings.put("GM_HEARTBEAT_ADDRESS", agentProbes);
        settings.put("GM_PROBE_LISTEN", agentProbes);
        if (pods) {
            settings.put(
                    "GM_CA",
                    cluster.directory().tls().certificates().bundleFile().toString());
            settings.put("GM_TOKEN_FILE", work.resolve("token").toString());
            settings.put("GM_ADDRESS", unanswered);
            settings.put("GM_POD_UID", "uid");
            settings.put("GM_POD_IP", "127.0.0.1");
            settings.put("GM_WHEN_REPLACED", "wait");
        }
        // a checkout without a C compiler has no launcher yet. The agent ends its command when it is stopped
        boolean withCommand = !pods && Files.isExecutable(program.jar().resolveSibling("gm-launcher"));
        AotProgram.Running agent = program.record(settings, withCommand ? List.of("--", "sleep", "600") : List.of());
        started.add(agent);
        URI api = URI.create("http://" + agentApi);
        awaitReady(agent, api, "/readyz");
        requests.toAgent(api, URI.create("http://" + agentProbes));
    }

    private static void awaitReady(AotProgram.Running program, URI server, String path) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + STEP_TIMEOUT.toNanos();
        while (ApiClient.sendOnce(Connector.PLAIN, server, Request.get(path), TrainingRequests.TIMEOUT)
                .filter(answer -> answer.status() == 200)
                .isEmpty()) {
            if (program.process().waitFor(POLL_INTERVAL) || System.nanoTime() - deadlineNanos > 0) {
                throw new CliFailure(ExitCode.ERROR, "the " + program.name() + " did not become ready");
            }
        }
    }

    /** Kills what still runs. */
    @Override
    public void close() {
        started.forEach(AotProgram.Running::close);
        cluster.close();
        if (kubernetes != null) {
            kubernetes.close();
        }
    }
}
