package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.AgedClusterFixture;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.Limits;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Takes a cluster of {@code gm up} with the default heap through every operation, and prints the time and the memory
 * of each. Its state takes a tenth of the budget, or all of it.
 */
@ExtendWith(StartedResources.class)
class FullClusterSoak {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    @TempDir
    Path directory;

    private final int basePort = FreePorts.clusterBase();
    private final List<String> table = new ArrayList<>();
    private List<Integer> running = List.of(1, 2, 3);
    private String cluster = "data";

    FullClusterSoak() throws IOException {}

    private interface Operation {
        void run() throws Exception;
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 1})
    void everyOperationWorks(double share) throws Exception {
        try (Listener listener = new Listener()) {
            up();
            Nodes nodes = () -> running.stream().map(this::api).toList();
            AgedClusterFixture aged =
                    new AgedClusterFixture(nodes, listener.address()).age(share).fill(share);
            LargeMembers ballast = new LargeMembers(api(1), listener.address());
            var _ = ballast.joinUpTo(share == 1 ? Limits.DEFAULT_MAX_MEMBERS : 7_200);

            measure("restart", () -> {
                process(3).destroyForcibly();
                await().atMost(TIMEOUT).until(() -> !isReady(3));
                awaitReady(3);
            });
            table.addFirst(aged + ", " + ballast.members() + " members: " + LargeMembers.limit(api(1), "memory")
                    + LargeMembers.limit(api(1), "disk"));
            catchUp();
            measure("add", () -> join(4, "add"));
            // without its identity, the node does not start again
            Files.delete(Path.of(data(), "node-2", "identity.json"));
            process(2).destroyForcibly();
            await().atMost(TIMEOUT).until(() -> Files.readString(log(2)).contains("has no identity.json"));
            measure("replace", () -> join(2, "replace"));
            measure("remove", () -> gm("nodes", "remove", "node-1", "--data", data()));
            running = List.of(2, 3, 4);
            String backup = directory.resolve("full.gmbackup").toString();
            measure("back up", () -> gm("backup", backup, "--admin", admin(2)));
            aged.assertAllThere();
            measure("stop and start all", () -> {
                gm("down", "--data", data());
                up();
            });
            // a node leaves out its contents while it applies an entry
            JsonNode members = await().atMost(TIMEOUT)
                    .until(() -> api(4).get("/v1/raft").json().at("/contents/members"), JsonNode::isInt);
            assertThat(members.asInt()).isGreaterThan(ballast.members());
            recover(aged);

            gm("down", "--data", data());
            cluster = "restored";
            running = List.of(1, 2, 3);
            measure("restore", () -> {
                gm("restore", backup, "--data", data(), "--base-port", "" + basePort);
                up();
            });
            aged.assertContentIn(nodes);
        } finally {
            System.out.println("at " + share + " of the budget\n" + String.join("\n", table));
            gm("down", "--data", data());
        }
    }

    /** A paused follower misses more of the log than the others keep. */
    private void catchUp() throws Exception {
        gm("nodes", "transfer", "node-1", "--data", data());
        long pid = process(3).pid();
        long missed = raft(1, "commitIndex");
        Signal.STOP.to(pid);
        try {
            byte[] value = api(1).get("/v1/namespaces/default/kv/aged/0").body();
            for (int i = 0; i < 300; i++) {
                // its condition fails, so the write adds to the log and changes nothing
                var _ = api(1).putBytes("/v1/namespaces/default/kv/aged/0", value, "If-None-Match", "*");
            }
        } finally {
            Signal.CONT.to(pid);
        }
        long end = raft(1, "commitIndex");
        measure(
                "catch up by snapshot",
                () -> await().atMost(TIMEOUT).ignoreExceptions().until(() -> raft(3, "appliedIndex") >= end));
        assertThat(raft(3, "snapshotIndex")).isGreaterThan(missed);
        assertThat(Files.readString(log(1)) + Files.readString(log(2)))
                .containsPattern("sent the snapshot .* to node-3");
    }

    private void join(int node, String verb) throws Exception {
        gm("nodes", verb, "node-" + node, "--data", data());
        awaitReady(node);
    }

    /** Only a node that was added later can be the survivor. */
    private void recover(AgedClusterFixture aged) throws Exception {
        // without gm up, nothing restarts the others
        List<String> survivor = process(4)
                .info()
                .commandLine()
                .map(line -> List.of(line.split(" ")))
                .orElseThrow();
        gm("down", "--data", data());
        Process first = start(survivor);
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> raft(4, "appliedIndex") > 0);
        measure("recover, with a wait of " + LargeMembers.LEASE.toSeconds() + " s for the leases", () -> {
            GmRun.Running recovery = GmRun.start(
                    directory,
                    Map.of(),
                    "recover",
                    "node-4",
                    "--admin",
                    admin(4),
                    "--destroyed",
                    "node-2,node-3",
                    "--yes",
                    "--timeout",
                    "4m");
            first.waitFor();
            var _ = start(survivor);
            awaitReady(4);
            assertThat(recovery.await().status()).isZero();
        });
        aged.assertContentIn(() -> List.of(api(4)));
        process(4).destroyForcibly();
    }

    private Process start(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(4).toFile()))
                .start();
        return StartedResources.add(new GmRun.Running("node-4", process, log(4), log(4)))
                .process();
    }

    private void measure(String name, Operation operation) throws Exception {
        for (ProcessHandle node : processes("").toList()) {
            // resets the peak of its resident memory
            Files.writeString(Path.of("/proc/" + node.pid() + "/clear_refs"), "5");
        }
        NodeMemoryUsage strain = NodeMemoryUsage.of(
                IntStream.rangeClosed(1, 4).mapToObj(this::log).toList(),
                () -> processes("").map(ProcessHandle::pid).toList());
        long startNanos = System.nanoTime();
        operation.run();
        table.add("| %s | %.1f s | %d MiB |"
                .formatted(name, (System.nanoTime() - startNanos) / 1e9, strain.peakMegabytes()));
        strain.assertMemorySufficed();
        strain.end();
    }

    private Stream<ProcessHandle> processes(String name) {
        return ProcessHandle.allProcesses()
                .filter(process ->
                        process.info().commandLine().orElse("").contains("-Dgm.data-dir=" + data() + "/" + name));
    }

    private ProcessHandle process(int node) {
        return processes("node-" + node).findFirst().orElseThrow();
    }

    private void up() throws IOException, InterruptedException {
        gm("up", "--detach", "--ready-timeout", "110s", "--data", data(), "--base-port", "" + basePort);
    }

    private void gm(String... arguments) throws IOException, InterruptedException {
        GmRun run = GmRun.of(directory, Map.of(), arguments);
        assertThat(run.status()).as("%s", run).isZero();
    }

    private void awaitReady(int node) {
        await().atMost(TIMEOUT).until(() -> isReady(node));
    }

    private boolean isReady(int node) throws InterruptedException {
        try {
            return api(node).get("/q/health/ready").status() == 200;
        } catch (IOException _) {
            return false;
        }
    }

    private long raft(int node, String field) throws IOException, InterruptedException {
        return api(node).get("/v1/raft").json().required(field).asLong();
    }

    private NodeApi api(int node) {
        return new NodeApi(URI.create("http://127.0.0.1:" + (basePort + node)));
    }

    private String admin(int node) {
        return "127.0.0.1:" + (basePort + 40 + node);
    }

    private String data() {
        return directory.resolve(cluster).toString();
    }

    private Path log(int node) {
        return Path.of(data(), "logs", "node-" + node + ".log");
    }
}
