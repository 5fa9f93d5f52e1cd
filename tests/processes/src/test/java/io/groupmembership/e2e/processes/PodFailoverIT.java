package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Failover goes on while the API server is down. The nodes, sidecars and launchers are real, but Kubernetes is not. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs("cc")
class PodFailoverIT {
    @TempDir
    static Path directory;

    @AutoClose
    private static FakeApiServer apiServer;

    private static ProcessCluster cluster;
    private static Path launcher;

    private final List<Process> containers = new CopyOnWriteArrayList<>();

    private record Pod(int port, Process container) {}

    @BeforeAll
    static void startCluster() throws Exception {
        launcher = Launcher.install(directory);
        apiServer = new FakeApiServer(directory.resolve("credentials"));
        cluster = ProcessCluster.create(
                        directory.resolve("cluster"),
                        "-Dgm.election-timeout=1s",
                        "-Dgm.access=kubernetes",
                        "-Dgm.kubernetes-url=" + apiServer.url(),
                        "-Dgm.kubernetes-credentials=" + directory.resolve("credentials"))
                .startAll(Duration.ofMinutes(3));
    }

    @AfterEach
    void endContainers() {
        containers.forEach(PodFailoverIT::kill);
    }

    @TestFactory
    List<DynamicTest> theApiServerIsDown() throws Exception {
        FailoverTrials trials = new FailoverTrials(cluster, directory)
                .add("standbys-with-priorities", this::standbysWithPriorities)
                .add("container-is-killed", this::containerIsKilled);
        apiServer.fail();
        for (NodeApi node : cluster.apis()) {
            await("the node no longer relies on cached answers")
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> read(node, new Group(cluster, "container-is-killed"), "b")
                                    .status()
                            == 503);
        }
        return trials.start();
    }

    private static NodeApi.Answer read(NodeApi node, Group group, String pod) throws IOException, InterruptedException {
        return node.get(group.path(), "Authorization", "Bearer " + FakeApiServer.tokenOf(pod));
    }

    /** The pod with priority 1 is passed over during the outage, and must still take over in the end. */
    private FailoverTrial.Step standbysWithPriorities(FailoverTrial trial) throws IOException {
        Pod first = pod(trial, "first", 9);
        Pod second = pod(trial, "second", 8);
        Pod fourth = pod(trial, "fourth", 1);
        Pod third = pod(trial, "third", 7);
        trial.awaitWriters(first.container.pid(), 1);
        return () -> {
            // priorities have no effect after a leader that has failed within 30 s of its start or of a Raft election
            trial.awaitThat("the first pod has led for over 30 s without a Raft election", () -> {
                List<String> before = loggedElections();
                trial.keepsWorking(Duration.ofSeconds(32), () -> {}).take();
                return loggedElections().equals(before);
            });
            for (Pod next : List.of(second, third, fourth)) {
                trial.writers().forEach(ProcessHandle::destroy);
                trial.awaitWriters(next.container.pid(), 1);
                trial.keepsWorking(Duration.ofSeconds(5), () -> {}).take();
            }
        };
    }

    /** Reads the logs, because the test has no credentials for the Raft state. */
    private static List<String> loggedElections() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String nodeId : cluster.nodeIds()) {
            lines.addAll(Files.readAllLines(cluster.log(nodeId)));
        }
        lines.removeIf(line -> !line.endsWith(" leads"));
        assertThat(lines).as("the log lines that name a new Raft leader").isNotEmpty();
        return lines;
    }

    private FailoverTrial.Step containerIsKilled(FailoverTrial trial) throws IOException {
        Pod a = pod(trial, "a", 0);
        Pod b = pod(trial, "b", 0);
        trial.awaitWriters(a.container.pid(), 1);
        return () -> {
            kill(a.container);
            startContainer(trial, a.port);
            trial.awaitWriters(b.container.pid(), 1);
        };
    }

    private Pod pod(FailoverTrial trial, String name, int priority) throws IOException {
        apiServer.label(name, trial.group());
        int port = FreePorts.next();
        Pod pod = new Pod(port, startContainer(trial, port));
        Map<String, String> environment = Map.of(
                "GM_WHILE_LEADER",
                "true",
                "GM_LAUNCHERS",
                "1",
                "GM_POD_UID",
                name,
                "GM_PRIORITY",
                String.valueOf(priority),
                "GM_LISTEN",
                "127.0.0.1:" + port,
                "GM_TOKEN_FILE",
                Files.writeString(trial.file(name), FakeApiServer.tokenOf(name)).toString());
        AgentProcess.join(directory, environment, cluster.urls(), trial.group().name(), name)
                .incarnation();
        trial.awaitThat(
                name + " is in line",
                () -> FailoverTrial.isInLine(
                        read(trial.node(), trial.group(), name).json(), name));
        return pod;
    }

    private Process startContainer(FailoverTrial trial, int port) throws IOException {
        Process container = new ProcessBuilder(
                        launcher.toString(), "--port", String.valueOf(port), "--", "sh", "-c", "exec " + trial.writer())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        containers.add(container);
        return container;
    }

    /** Kills the launcher first, so that it can't report the end of its command. */
    private static void kill(Process container) {
        List<ProcessHandle> others = container.descendants().toList();
        container.destroyForcibly();
        others.forEach(ProcessHandle::destroyForcibly);
    }
}
