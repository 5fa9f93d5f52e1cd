package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.cli.local.NodeLaunch;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.ProcessOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What people do by mistake to a single node on their machine. */
@ExtendWith(StartedResources.class)
@Tag("long")
class MistakesIT {
    @TempDir
    private Path directory = Path.of("");

    private final int port = FreePorts.clusterBase();
    private final String server = "http://127.0.0.1:" + port;
    private final NodeApi api = new NodeApi(URI.create(server));

    private record Node(Process process, Path log) implements StartedResources.Part {
        ProcessOutput output() {
            return new ProcessOutput(process, log, Nodes.TIMEOUT);
        }

        int exitStatus() throws InterruptedException {
            assertThat(process.waitFor(Nodes.TIMEOUT)).isTrue();
            return process.exitValue();
        }

        @Override
        public void end() {
            process.destroyForcibly().onExit().join();
        }

        @Override
        public String lastWords() {
            return FileTail.of(log);
        }
    }

    private Path data() {
        return directory.resolve("data");
    }

    private Node start(int basePort, Map<String, String> environment) throws IOException {
        Path log = Files.createTempFile(directory, "node", ".log");
        ProcessBuilder builder = new ProcessBuilder(
                        NodeLaunch.currentJava().toString(),
                        "@" + BuildHome.PATH.resolve("node/jvm.args"),
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        BuildHome.PATH
                                .resolve("node/target/quarkus-app/quarkus-run.jar")
                                .toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        builder.environment()
                .putAll(Map.of(
                        "GM_NODE_ID", "node-1",
                        "GM_HOST", "127.0.0.1",
                        "GM_BIND", "127.0.0.1",
                        "GM_DATA_DIR", data().toString(),
                        "GM_BASE_PORT", String.valueOf(basePort)));
        return StartedResources.add(new Node(builder.start(), log));
    }

    private Node startFormed(Map<String, String> environment) throws Exception {
        Node node = start(port, environment);
        GmRun formed = gm("nodes", "form", "node-1", "--at", "127.0.0.1:" + (port + 40));
        assertThat(formed.status()).as("%s", formed).isZero();
        awaitReady();
        return node;
    }

    private void awaitReady() {
        await("the node is ready")
                .atMost(Nodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> status("/q/health/ready") == 200);
    }

    private int status(String path) throws IOException, InterruptedException {
        return api.get(path).status();
    }

    private GmRun gm(String... arguments) throws IOException, InterruptedException {
        return GmRun.of(directory, Map.of("GM_SERVER", server), arguments);
    }

    private int put(String key, String value) throws IOException, InterruptedException {
        return api.putText("/v1/namespaces/default/kv/" + key, value).status();
    }

    @Test
    void aSecondProcessChangesNothingAlsoIfTheFirstHasOnlyTheLockOfRatis() throws Exception {
        Node first = startFormed(Map.of());
        assertThat(put("before", "1")).isEqualTo(201);

        for (int round = 0; round < 2; round++) {
            Node second = start(port + 1, Map.of());
            assertThat(second.exitStatus()).isEqualTo(3);
            assertThat(second.output().afterExit()).contains("is in use by another process");
            Files.deleteIfExists(data().resolve("node.lock"));
        }

        assertThat(put("config%2Fafter", "2")).isEqualTo(201);
        first.end();
        try (ServerSocket _ = new ServerSocket(port + 40, 1, InetAddress.getLoopbackAddress())) {
            Node withoutPort = start(port, Map.of());
            assertThat(withoutPort.exitStatus()).isEqualTo(3);
            assertThat(withoutPort.output().afterExit().lines().toList().getLast())
                    .contains("admin port 127.0.0.1:" + (port + 40));
        }
        start(port, Map.of());
        awaitReady();
        assertThat(gm("kv", "get", "config/after").out()).startsWith("2");
    }

    @Test
    void theOnlyNodeStopsAcknowledgingWithoutItsFilesAndIsBackedUp() throws Exception {
        startFormed(Map.of());
        assertThat(Tool.status("rm", "-r", data().toString())).isZero();

        AtomicInteger acknowledged = new AtomicInteger();
        await("a write is refused").atMost(Nodes.TIMEOUT).until(() -> {
            boolean refused = put("k" + acknowledged.get(), "v") == 503;
            acknowledged.addAndGet(refused ? 0 : 1);
            return refused;
        });

        GmRun check = gm("check");
        System.out.println(check);
        assertThat(check.status()).isEqualTo(1);
        assertThat(check.out()).contains(data() + " is gone", "gm backup");
        assertThat(List.of(status("/q/health/ready"), status("/q/health/live"))).containsExactly(503, 200);
        String file = directory.resolve("last.gmbackup").toString();
        assertThat(gm("backup", file).status()).isZero();
        JsonNode backup = new ObjectMapper()
                .readTree(gm("backup", "--verify", file, "-o", "json").out());
        assertThat(backup.findValue("keys").asInt()).isGreaterThanOrEqualTo(acknowledged.get());
    }

    @Test
    void theOnlyNodeStopsAcknowledgingIfItsLogIsReplacedByACopy() throws Exception {
        startFormed(Map.of());
        // the node rewrites this file after each look at its log, and needs two whole looks to know the open segment
        Set<ByteBuffer> records = new HashSet<>();
        await("the node has looked at its log").atMost(Nodes.TIMEOUT).until(() -> {
            records.add(ByteBuffer.wrap(Files.readAllBytes(data().resolve("raft.reached"))));
            return records.size() > 3;
        });

        String replace = "for log in \"$0\"/raft/*/current/log_inprogress*; do cp $log copy; mv copy $log; done";
        assertThat(Tool.status("sh", "-c", "cd \"$0\"; " + replace, data().toString()))
                .isZero();

        await("a write is refused").atMost(Nodes.TIMEOUT).until(() -> put("k", "v") == 503);
        assertThat(gm("check").out()).contains("was replaced by another file");
    }

    @Test
    void oneOfThreeNodesExitsIfItsLogIsDeleted() throws Exception {
        ProcessCluster cluster =
                ProcessCluster.create(directory.resolve("cluster")).startAll();

        assertThat(Tool.status("find", cluster.data("node-2").toString(), "-name", "log_*", "-delete"))
                .isZero();

        assertThat(cluster.exitStatus("node-2")).isEqualTo(4);
        assertThat(cluster.lastWord("node-2")).contains("is gone", "gm nodes replace node-2");
        cluster.killAll();
    }

    @Test
    void whatLeavesANodeOpenIsNamedAndTheLogIsPrivateInAnyDirectory() throws Exception {
        Files.setPosixFilePermissions(Files.createDirectory(data()), PosixFilePermissions.fromString("rwxr-xr-x"));
        Node node = startFormed(Map.of("GM_CALLER_RATE", "5", "GM_ACCES", "policy"));
        String[] mistakes = {"gm.caller-rate has no effect", "GM_ACCES is unknown", "known one is GM_ACCESS"};

        node.output().await(mistakes);
        assertThat(gm("check").out()).contains(mistakes);
        assertThat(Files.getPosixFilePermissions(data().resolve("raft")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        try (Socket tunnel = new Socket(InetAddress.getLoopbackAddress(), port)) {
            tunnel.getOutputStream()
                    .write("GET /v1/groups HTTP/1.1\r\nHost: tunnel.test\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(tunnel.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        }
        assertThat(data().resolve("heartbeat.secrets")).content().containsPattern("\n2 \\S{44}\n");
    }

    @Test
    void aDoubtfulSettingAndAFailedReloadShowInTheLogTheCheckAndTheMetricUntilTheyAreMended() throws Exception {
        Path secrets = directory.resolve("secrets");
        String valid = "1 " + Base64.getEncoder().encodeToString(new byte[32]) + "\n";
        Files.writeString(secrets, valid);
        Node node = startFormed(Map.of("GM_REQUEST_TIMEOUT", "5m", "GM_SECRETS_FILE", secrets.toString()));
        String[] mistakes = {"gm.request-timeout is 300 s", "gm.secrets-file " + secrets + " can't be reloaded"};

        Files.writeString(secrets, "1 typo");

        node.output().await(mistakes);
        awaitWarnings(2);
        assertThat(gm("check").out()).contains(mistakes);

        Files.writeString(secrets, valid);

        awaitWarnings(1);
        assertThat(gm("check").out()).doesNotContain("gm.secrets-file");
    }

    private void awaitWarnings(int count) {
        await().atMost(Nodes.TIMEOUT)
                .until(() -> api.get("/q/metrics").text().contains("\ngm_node_warnings " + count + ".0\n"));
    }

    @Test
    void watchersThatReturnLateNoticeThatTheClusterIsAnotherOne() throws Exception {
        Node first = startFormed(Map.of());
        Group web = new Group(() -> List.of(api), "web").withPolicy(Group.SLOW_HEARTBEATS);
        put("config/a", "old");
        put("config/b", "old");
        web.join(api, "old", "127.0.0.1:9", "tcp");
        Map<String, String> environment = Map.of("GM_SERVER", server);
        GmRun.Running keys = GmRun.start(directory, environment, "kv", "watch", "--prefix", "config/");
        GmRun.Running views = GmRun.start(directory, environment, "watch", "web");
        keys.awaitOutput("config/b");
        views.awaitOutput("\n");
        List<Long> watchers = List.of(keys.process().pid(), views.process().pid());

        Signal.STOP.to(watchers);
        first.end();
        assertThat(Tool.status("rm", "-r", data().toString())).isZero();
        startFormed(Map.of());
        web.withPolicy(Group.SLOW_HEARTBEATS);
        put("config/a", "new");
        web.join(api, "new", "127.0.0.1:9", "tcp");
        for (int i = 0; i < 200; i++) {
            put("other", "value");
        }
        Signal.CONT.to(watchers);

        keys.awaitOutput(Pattern.compile("config/a .* new"));
        keys.awaitOutput("delete   config/b");
        views.awaitOutput(Pattern.compile("reset: .*new"));
        System.out.println(keys.lastWords() + views.lastWords());
    }
}
