package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.groupmembership.cli.local.LocalCluster;
import io.groupmembership.cli.local.LocalPorts;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.WatchStream;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Team b floods each route in turn, on a full cluster with TLS and the default request as its CPU quota. Team a leads,
 * owns shards, watches, joins and hands over meanwhile, and must lose neither a lease nor a watch. It prints a row for
 * each route. {@code -Dgm.routes=REGEX} chooses some, and {@code -Dgm.build=ROOT} the nodes of another build.
 */
@ExtendWith(StartedResources.class)
@Needs("root")
class FairnessSoak implements Nodes {
    private static final Duration FLOOD_TIME = Duration.ofSeconds(Long.getLong("gm.seconds", 10));
    private static final Duration GIVE_UP = Duration.ofSeconds(60);
    private static final int MEMBERS = 24_000;
    private static final int MILLICORES = 300;
    private static final int UNLIMITED_MILLICORES = 4_000;

    /** The first leaks exceed this limit. Team a needs at most ten streams of a node. */
    private static final int MAX_STREAMS = 30;

    private final List<CpuQuota> quotas = new ArrayList<>();
    private final List<WatchStream> watches = new ArrayList<>();
    private LocalCluster cluster;
    private List<NodeApi> apis;
    private SSLContext trust;
    private BystanderAgents leaders;
    private AgentProcess shardOwner;
    private FloodCalls calls;
    private int operations;

    @Override
    public List<NodeApi> apis() {
        return apis;
    }

    @AfterEach
    void stop() {
        leaders.end();
        shardOwner.end();
        cluster.close();
        quotas.forEach(CpuQuota::remove);
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        startCluster(directory);
        calls = fillAsTeamB();
        startTeamA(directory);
    }

    @Test
    void noRouteLetsOneTeamStopAnother() throws Exception {
        quotas.addAll(CpuQuota.ofEach(List.copyOf(cluster.pids().values()), MILLICORES));
        System.out.println(
                "| route | team b's answers | MiB in sockets | handover: median, longest | join: median, longest | team a lost |");
        System.out.println("| none | | | " + workAsTeamA() + " | |");

        List<String> failures = new ArrayList<>();
        for (Map.Entry<String, IntFunction<Flood.Call>> route :
                calls.of(apis.getFirst().get("/q/openapi?format=json").json()).entrySet()) {
            if (route.getKey().matches(System.getProperty("gm.routes", ".*"))) {
                flood(route.getKey(), route.getValue()).ifPresent(failures::add);
            }
        }

        assertThat(failures).isEmpty();
    }

    private Optional<String> flood(String route, IntFunction<Flood.Call> ofRoute) throws Exception {
        int stoppedBefore = leaders.stopped();
        int startsBefore = shardOwner.linesWith("owns a shard").size();
        String times;
        Map<String, Integer> answers;
        long unsentMegabytes;
        boolean isLockedOut;
        setQuotas(UNLIMITED_MILLICORES);
        try (Flood flood = new Flood(cluster.urls(), trust, "b", ofRoute)) {
            setQuotas(MILLICORES);
            flood.begin();
            times = workAsTeamA();
            answers = flood.outcomes();
            unsentMegabytes = unsentBytes() >> 20;
            isLockedOut = isNewWatchRefused();
        }
        // this waits for what team b has left in the queues, so that the next route gets no blame for it
        handOver();
        String lost = losses(stoppedBefore, startsBefore, isLockedOut);
        String row = "| " + route.replace(FloodCalls.NAMESPACE + "/", "…/") + " | " + answers + " | " + unsentMegabytes
                + " | " + times + " | " + lost + " |";
        System.out.println(row);
        openWatches();
        return Optional.of(row).filter(_ -> !lost.isEmpty() || answers.containsKey("500"));
    }

    private void setQuotas(int millicores) throws IOException {
        for (CpuQuota quota : quotas) {
            quota.set(millicores);
        }
    }

    /** Returns what the kernel holds in the nodes' connections for clients that have not read it. */
    private long unsentBytes() throws IOException {
        List<String> ports = cluster.urls().stream()
                .map(url -> ":%04X".formatted(url.getPort()))
                .toList();
        long bytes = 0;
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            bytes += Files.readAllLines(Path.of(table)).stream()
                    .map(line -> line.strip().split(" +", -1))
                    .filter(row -> ports.stream().anyMatch(row[1]::endsWith))
                    .mapToLong(row -> Long.parseLong(row[4].substring(0, row[4].indexOf(':')), 16))
                    .sum();
        }
        return bytes;
    }

    /** A busy node may be too slow for the handshake, but it must not say that it has no room. */
    private boolean isNewWatchRefused() throws InterruptedException {
        try {
            WatchStream.open(apis.getFirst(), "/v1/namespaces/a/groups/pair", "")
                    .end();
            return false;
        } catch (IOException e) {
            return String.valueOf(e.getMessage()).contains("answered 503");
        }
    }

    private String losses(int stoppedBefore, int startsBefore, boolean isLockedOut) throws IOException {
        return Stream.of(
                        isLockedOut ? "a new watch" : "",
                        leaders.stopped() > stoppedBefore ? "a lead" : "",
                        shardOwner.linesWith("owns a shard").size() > startsBefore ? "a shard" : "",
                        watches.stream().anyMatch(WatchStream::hasEnded) ? "a watch" : "",
                        cluster.nodeIds().stream().allMatch(cluster::isRunning) ? "" : "a node")
                .filter(loss -> !loss.isEmpty())
                .collect(Collectors.joining(", "));
    }

    /** Hands over and joins in turn, and returns the seconds that these took. */
    private String workAsTeamA() throws Exception {
        List<Double> handovers = new ArrayList<>();
        List<Double> joins = new ArrayList<>();
        for (Instant end = Instant.now().plus(FLOOD_TIME); Instant.now().isBefore(end); ) {
            handovers.add(handOver());
            Instant begun = Instant.now();
            Map<String, Object> joiner = Group.joiner("m", "127.0.0.1:9", "tcp");
            joiner.put("metadata", Map.of("note", "n".repeat(1_000) + operations));
            send(node -> node.post(new Group(this, "a", "joins").members(), joiner));
            joins.add(OverloadRig.secondsSince(begun));
        }
        return medianAndLongest(handovers) + " | " + medianAndLongest(joins);
    }

    private double handOver() throws IOException, InterruptedException {
        String path = new Group(this, "a", "pair").path() + "/leaders";
        return leaders.handOver(body -> isAccepted(node -> node.post(path, new JsonMapper().readTree(body))), GIVE_UP);
    }

    private static String medianAndLongest(List<Double> seconds) {
        List<Double> sorted = seconds.stream().sorted().toList();
        return String.format(Locale.ROOT, "%.2f, %.2f", sorted.get(sorted.size() / 2), sorted.getLast());
    }

    private void startCluster(Path directory) throws Exception {
        Path build = Path.of(System.getProperty("gm.build", BuildHome.PATH.toString()));
        cluster = LocalCluster.create(
                directory.resolve("cluster"),
                LocalPorts.fromBase(FreePorts.clusterBase(), 3),
                DefaultPod.launch(build).with("-Dgm.max-watchers=" + MAX_STREAMS));
        Files.writeString(cluster.directory().policyFile(), TokenPolicy.tokens("a", "b") + """
                rules:
                  - {users: [a], verbs: ['*'], resources: ['*'], namespaces: [a]}
                  - {users: [b], verbs: ['*'], resources: ['*'], namespaces: [b]}
                  - {users: [b], verbs: [get, list, watch], resources: ['*'], namespaces: ['']}
                """);
        cluster.useTls();
        cluster.startAll();
        cluster.awaitReady(OverloadRig.TIMEOUT);
        trust = ReloadingTls.of(new TlsFiles(ca(), Optional.empty(), Optional.empty()))
                .sslContext();
        HttpClient administrator = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(10))
                .sslContext(ReloadingTls.of(TlsFiles.in(
                                cluster.directory().tls().certificates().directory("admin")))
                        .sslContext())
                .build();
        apis = cluster.urls().stream()
                .map(url -> new NodeApi(url, administrator))
                .toList();
    }

    private Path ca() {
        return cluster.directory().tls().certificates().bundleFile();
    }

    private FloodCalls fillAsTeamB() throws Exception {
        new Group(this, "b", "churn").withPolicy(Group.SLOW_HEARTBEATS);
        Fleet fleet = Fleet.join(new Group(this, "b", "big").withPolicy(Group.SLOW_HEARTBEATS), MEMBERS);
        for (int key = 0; key < 200; key++) {
            String path = "/v1/namespaces/b/kv/large-" + key;
            send(node -> node.putText(path, "v".repeat(Limits.VALUE_BYTES)));
        }
        for (int group = 0; group < FloodCalls.GROUPS; group++) {
            new Group(this, "b", "empty-" + group).withPolicy(Group.SLOW_HEARTBEATS);
        }
        return new FloodCalls(fleet.living());
    }

    private void startTeamA(Path directory) throws Exception {
        String servers = cluster.urls().stream().map(URI::toString).collect(Collectors.joining(","));
        List<String> options = List.of(
                "--namespace=a", "--ca=" + ca(), "--token-file=" + Files.writeString(directory.resolve("token"), "a"));
        leaders = new BystanderAgents(BuildHome.PATH, directory, servers, options);
        new Group(this, "a", "joins").withPolicy(Group.SLOW_HEARTBEATS);
        send(node -> node.put(new Group(this, "a", "shards").path() + "/shards", Map.of("count", 2)));
        shardOwner = AgentProcess.ofBuild(
                BuildHome.PATH,
                directory,
                servers,
                "shards",
                "owner",
                Stream.concat(
                                options.stream(),
                                Stream.of("--per-shard", "--", "sh", "-c", "echo owns a shard; exec sleep infinity"))
                        .toArray(String[]::new));
        await("both shards run")
                .until(() -> shardOwner.linesWith("owns a shard").size() == 2);
        openWatches();
    }

    /** Team a watches a group and its keys at each node. */
    private void openWatches() {
        if (watches.isEmpty() || watches.stream().anyMatch(WatchStream::hasEnded)) {
            watches.forEach(WatchStream::end);
            watches.clear();
            for (NodeApi node : apis) {
                for (String path : List.of("/v1/namespaces/a/groups/pair", "/v1/namespaces/a/kv")) {
                    watches.add(await("a watch")
                            .ignoreExceptions()
                            .until(() -> WatchStream.open(node, path, ""), _ -> true));
                }
            }
        }
    }

    private interface Request {
        NodeApi.Answer sendTo(NodeApi node) throws IOException, InterruptedException;
    }

    private void send(Request request) {
        await("a request is accepted")
                .atMost(GIVE_UP.multipliedBy(2))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> isAccepted(request));
    }

    private boolean isAccepted(Request request) throws InterruptedException {
        try {
            return request.sendTo(apis.get(operations++ % apis.size())).status() < 300;
        } catch (IOException e) {
            return false;
        }
    }
}
