package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Standbys with a check of their own, on a machine and beside a pod's launcher. */
@ExtendWith(StartedResources.class)
@Needs("cc")
@Tag("long")
class StandbyCheckIT {
    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.ofOneNode(directory).startAll();
    }

    @Test
    void nobodyLeadsUntilAStandbyIsFit() throws Exception {
        Group group = new Group(cluster, "db");
        AgentProcess a = standby(cluster, "a");
        AgentProcess b = standby(cluster, "b");
        a.incarnation();
        b.incarnation();
        b.awaitOutput("unfit db/b: the check's command exited with 1");
        assertThat(gm("check").out()).contains("no standby is fit");
        assertThat(gm("members", "db").out()).contains("not ready").doesNotContain("standing by");

        Files.createFile(directory.resolve("b.fit"));
        b.awaitOutput("started db/b");
        Files.createFile(directory.resolve("a.fit"));
        await("a stands by").until(() -> gm("members", "db").out().contains("standing by"));
        Files.delete(directory.resolve("a.fit"));
        b.terminate();

        group.awaitView(
                "nobody leads",
                view -> !view.has("leader") && view.get("members").size() == 1);
        assertThat(a.linesWith("started")).isEmpty();
        Files.createFile(directory.resolve("a.fit"));
        a.awaitOutput("started db/a");
        assertThat(directory.resolve("overlap"))
                .as("a check has run beside the command")
                .doesNotExist();
    }

    @Test
    void aPodStartsItsCommandOnlyOnceItIsFit() throws Exception {
        int api = FreePorts.next();
        int checked = FreePorts.next();
        Path started = directory.resolve("pod.started");
        Process container = new ProcessBuilder(
                        Launcher.install(directory).toString(),
                        "--port",
                        String.valueOf(api),
                        "--",
                        "sh",
                        "-c",
                        "touch \"$0\"; exec sleep 600",
                        started.toString())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
        try {
            Map<String, String> sidecar = Map.of(
                    "GM_WHILE_LEADER",
                    "true",
                    "GM_STANDBY_CHECK",
                    "tcp://127.0.0.1:" + checked,
                    "GM_POD_UID",
                    UUID.randomUUID().toString());
            AgentProcess agent =
                    AgentProcess.join(directory, sidecar, cluster.urls(), "pods", "p", "--listen", "127.0.0.1:" + api);
            agent.incarnation();
            assertThat(new Group(cluster, "pods").view().has("leader")).isFalse();
            assertThat(started).doesNotExist();

            try (ServerSocket _ = new ServerSocket(checked, 50, InetAddress.getLoopbackAddress())) {
                await("the command starts").until(() -> Files.exists(started));
            }
        } finally {
            container.descendants().forEach(ProcessHandle::destroyForcibly);
            container.destroyForcibly();
        }
    }

    @Test
    void aClusterAtAnOlderLevelRefusesTheStandby(@TempDir Path own) throws Exception {
        ProcessCluster held =
                ProcessCluster.create(own, "-Dgm.max-format-level=8").startAll();

        standby(held, "old").awaitOutput("check requires that all nodes are upgraded", "level");

        assertThat(held.apis().getFirst().get(new Group(held, "db").path()).status())
                .isEqualTo(404);
    }

    private static AgentProcess standby(ProcessCluster nodes, String id) throws IOException {
        String enter = "cd '" + directory + "'; ";
        return AgentProcess.join(
                directory,
                nodes.urls(),
                "db",
                id,
                "--while-leader",
                "--check-interval",
                "50ms",
                "--standby-check",
                enter + "[ ! -e $GM_MEMBER_ID.runs ] || touch overlap; test -e $GM_MEMBER_ID.fit",
                "--stop-command",
                enter + "sleep 0.5; rm -f $GM_MEMBER_ID.runs",
                "--",
                "sh",
                "-c",
                enter + "touch $GM_MEMBER_ID.runs; exec sleep 600");
    }

    private static GmRun gm(String... arguments) throws IOException, InterruptedException {
        return GmRun.of(directory, Map.of("GM_SERVER", cluster.urls()), arguments);
    }
}
