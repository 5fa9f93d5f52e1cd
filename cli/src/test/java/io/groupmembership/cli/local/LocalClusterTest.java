package io.groupmembership.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.show.Json;
import io.groupmembership.cli.up.NodeSupervisor;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.NodePorts;
import io.groupmembership.protocol.cluster.VolumeIdentity;
import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalClusterTest {
    private static final SecurityOptions NONE = SecurityOptions.NONE;
    private static final Duration READY = Duration.ofSeconds(30);

    @TempDir
    private Path directory = Path.of("");

    @Test
    void aNewClusterHasOneFileForAllAndAnIdentityForEachNode() throws IOException {
        // When
        LocalCluster cluster = LocalCluster.create(data(), LocalPorts.fromBase(7700, 3), launch());

        // Then
        ClusterFile file = Json.readFile(Files.readAllBytes(data().resolve("cluster.json")), ClusterFile.class);
        assertThat(file).isEqualTo(cluster.file());
        assertThat(cluster.nodeIds()).containsExactly("node-1", "node-2", "node-3");
        assertThat(file.nodes().get(1).httpPort()).isEqualTo(7702);
        assertThat(file.nodes().get(1).raftAdminPort()).isEqualTo(7752);
        for (ClusterFile.Node node : file.nodes()) {
            Path identity = data().resolve(node.nodeId()).resolve("identity.json");
            assertThat(Json.readFile(Files.readAllBytes(identity), VolumeIdentity.class))
                    .isEqualTo(new VolumeIdentity(1, file.clusterId(), node.nodeId(), node.peerId(), null));
            assertThat(node.peerId()).matches(node.nodeId() + "\\.[0-9a-f-]{36}");
        }
    }

    @Test
    void aNewClusterHasASecretThatOnlyItsOwnerCanRead() throws IOException {
        // When
        LocalCluster.create(data(), LocalPorts.fromBase(7700, 1), launch());
        LocalCluster.create(directory.resolve("other"), LocalPorts.fromBase(7700, 1), launch());

        // Then
        Path file = data().resolve("secrets");
        String text = Files.readString(file);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(text).startsWith("# ").containsPattern("\n2 [A-Za-z0-9+/]{43}=\n$");
        assertThat(ClusterSecrets.parse(text).inUse().keyId()).isEqualTo(2);
        assertThat(directory.resolve("other/secrets")).content().isNotEqualTo(text);
    }

    @Test
    void anOlderClusterWithoutASecretIsGivenOneAndKeepsIt() throws IOException {
        // Given
        LocalCluster.create(data(), LocalPorts.fromBase(7700, 1), launch());
        Path file = data().resolve("secrets");
        Files.delete(file);

        // When
        LocalCluster.open(data(), launch());
        String given = Files.readString(file);
        LocalCluster.open(data(), launch());

        // Then
        assertThat(ClusterSecrets.parse(given).inUse().keyId()).isEqualTo(2);
        assertThat(file).content().isEqualTo(given);
    }

    @Test
    void aFastClusterIsFastAgainTheNextTime() throws IOException {
        // Given
        ClusterDirectory usual = new ClusterDirectory(data());
        usual.create(ClusterDirectory.newClusterFile("local", LocalPorts.fromBase(7700, 1)), TimingProfile.USUAL);
        ClusterDirectory fast = new ClusterDirectory(directory.resolve("fast"));
        fast.create(ClusterDirectory.newClusterFile("local", LocalPorts.fromBase(7700, 1)), TimingProfile.FAST);

        // When, Then
        assertThat(usual.timing()).isEqualTo(TimingProfile.USUAL);
        assertThat(fast.timing()).isEqualTo(TimingProfile.FAST);
        assertThat(launch().with(fast.timing().jvmArguments()).command(fast, NONE, founder("node-1"), List.of()))
                .containsSubsequence("-Dgm.node-timeout=1s", "-Dgm.tick=250ms", "-jar");

        // When
        Files.writeString(usual.path().resolve("timing"), "fas");

        // Then
        assertThatThrownBy(usual::timing)
                .isInstanceOf(CliFailure.class)
                .hasMessageContaining("must contain fast or usual");
    }

    @Test
    void aClusterDoesNotStartIfAMajorityOfItsNodesWereWiped() throws IOException {
        // Given
        LocalCluster.create(data(), LocalPorts.fromBase(7700, 3), launch());
        Files.delete(data().resolve("node-1").resolve("identity.json"));
        LocalCluster.open(data(), launch());
        Files.delete(data().resolve("node-2").resolve("identity.json"));

        // When, Then
        assertThatThrownBy(() -> LocalCluster.open(data(), launch()))
                .isInstanceOf(CliFailure.class)
                .hasMessageContaining("node-1, node-2 have lost their identities")
                .hasMessageContaining("forgotten its votes");
    }

    @Test
    void theDirectoryOfAnotherClustersNodeIsRefused() throws IOException {
        // Given
        LocalCluster.create(data(), LocalPorts.fromBase(7700, 1), launch());
        LocalCluster.create(directory.resolve("other"), LocalPorts.fromBase(7700, 1), launch());
        Path foreign = directory.resolve("other/node-1/identity.json");
        Files.copy(foreign, data().resolve("node-1/identity.json"), java.nio.file.StandardCopyOption.REPLACE_EXISTING);

        // When, Then
        assertThatThrownBy(() -> LocalCluster.open(data(), launch()))
                .hasMessageContaining("belongs to another cluster or node");
    }

    @Test
    void stateWithoutItsClusterFileDoesNotStartANewCluster() throws IOException {
        // Given
        LocalCluster.create(data(), LocalPorts.fromBase(7700, 1), launch());
        Files.createDirectories(data().resolve("node-1/raft"));
        Files.delete(data().resolve("cluster.json"));

        // When, Then
        assertThatThrownBy(() -> LocalCluster.create(data(), LocalPorts.fromBase(7700, 1), launch()))
                .hasMessageContaining("cluster.json is missing");
    }

    @Test
    void aCommandLineNamesTheNodeItsDirectoryAndItsArguments() {
        // Given
        NodeLaunch launch = new NodeLaunch(
                Path.of("/jdk/bin/java"),
                Path.of("/app/node.jar"),
                Optional.of(Path.of("/app/jvm.args")),
                Optional.of(Path.of("/app/app.aot")),
                List.of("-Dextra=1"));
        ClusterDirectory place = new ClusterDirectory(Path.of("/data"));

        // When, Then
        assertThat(launch.command(place, NONE, founder("node-2"), List.of()))
                .startsWith("/jdk/bin/java", "@/app/jvm.args", "-XX:AOTCache=/app/app.aot")
                .containsSubsequence(
                        "-Dextra=1",
                        "-Dgm.node-id=node-2",
                        "-Dgm.data-dir=/data/node-2",
                        "-Dgm.cluster-file=/data/cluster.json",
                        "-Dgm.secrets-file=/data/secrets",
                        "-jar",
                        "/app/node.jar");
    }

    @Test
    void aPortInUseIsNamedWithItsPurpose() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            // Given
            NodePorts ports = new NodePorts(1, taken.getLocalPort(), 3, 4, 5, 6);
            ClusterFile cluster = ClusterDirectory.newClusterFile("local", List.of(ports));

            // When
            List<LocalPorts.Use> found = PortCheck.taken(cluster.nodes()).stream()
                    .filter(use -> use.port() == taken.getLocalPort())
                    .toList();

            // Then
            assertThat(PortCheck.message(found, true))
                    .isEqualTo(
                            "TCP port " + taken.getLocalPort() + ", needed for the Raft of node-1, is in use by"
                                    + " another program or cluster: stop what uses it, or choose other ports: gm up --base-port 8700");
        }
    }

    @Test
    void nodesStartBecomeReadyDieAndStop() throws IOException, InterruptedException {
        try (LocalCluster cluster =
                LocalCluster.create(data(), LocalPorts.fromBase(FreePorts.clusterBase(), 3), launch())) {
            // When
            cluster.startAll();
            cluster.awaitReady(READY);

            // Then
            assertThat(cluster.pids()).containsOnlyKeys("node-1", "node-2", "node-3");

            // When
            cluster.kill("node-2");

            // Then
            assertThat(cluster.isRunning("node-2")).isFalse();
            assertThat(cluster.isReady("node-2")).isFalse();
            assertThat(cluster.pids()).containsOnlyKeys("node-1", "node-3");

            // When
            cluster.start("node-2");
            cluster.awaitReady(READY);
            int killed = cluster.stopAll(Duration.ofSeconds(10));

            // Then
            assertThat(killed).isZero();
            assertThat(cluster.pids()).isEmpty();
        }
    }

    @Test
    void statusSaysWhyANodeHasEndedAndWhatIsWrongWithThePolicy() throws IOException {
        ClusterDirectory made = new ClusterDirectory(data());
        Files.createDirectories(made.path());
        made.saveOptions(new SecurityOptions(false, true, false));
        made.create(
                ClusterDirectory.newClusterFile("local", LocalPorts.fromBase(FreePorts.clusterBase(), 1)),
                TimingProfile.USUAL);
        try (LocalCluster cluster = LocalCluster.open(data(), launch())) {
            UpPidFile.of(cluster, false).write(made.upFile());
        }
        Files.writeString(made.logFile("node-1"), "gm-node: the log is damaged\n");
        Files.writeString(data().resolve("node-1/policy.mistake"), "rules[0].verbs (line 3) is required");

        GmRun run = GmRun.of("", "status", "--data", data().toString());

        assertThat(run.exitCode()).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(run.err())
                .isEqualTo(
                        "node-1 has ended: gm-node: the log is damaged\n" + made.policyFile()
                                + ": rules[0].verbs (line 3) is required. The last valid rules, and the tokens that it still has, stay in force\n");
    }

    @Test
    void aNodeThatIsKilledIsStartedAgainAndOneWithADamagedLogIsNot() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.create(data(), LocalPorts.fromBase(FreePorts.clusterBase(), 2), launch())) {
            // Given
            List<String> heard = new CopyOnWriteArrayList<>();
            NodeSupervisor supervisor = new NodeSupervisor(cluster, recorder(heard));
            supervisor.start();
            cluster.awaitReady(READY);
            Files.createFile(data().resolve("node-2/damaged"));

            // When
            cluster.kill("node-1");
            cluster.kill("node-2");

            // Then
            await().atMost(30, TimeUnit.SECONDS).until(() -> cluster.isReady("node-1"));
            await().atMost(30, TimeUnit.SECONDS)
                    .until(() ->
                            heard.contains("gave up node-2: gm-node: the log is damaged: restore it from a backup"));
            assertThat(heard).contains("restarting node-1 after 137 in PT0.5S");
            supervisor.stop(Duration.ofSeconds(10));
            supervisor.awaitAllDown();
            assertThat(cluster.pids()).isEmpty();
        }
    }

    @Test
    void aNodeThatRunsOutOfHeapIsStartedAgain() throws Exception {
        NodeLaunch small = launch().with("-Xmx32m", "-XX:+ExitOnOutOfMemoryError");
        try (LocalCluster cluster =
                LocalCluster.create(data(), LocalPorts.fromBase(FreePorts.clusterBase(), 1), small)) {
            Files.createFile(data().resolve("node-1/greedy"));
            List<String> heard = new CopyOnWriteArrayList<>();
            NodeSupervisor supervisor = new NodeSupervisor(cluster, recorder(heard));

            supervisor.start();

            await().atMost(READY)
                    .untilAsserted(() -> assertThat(heard).contains("restarting node-1 after 3 in PT0.5S"));
            await().atMost(READY).until(() -> cluster.isReady("node-1"));
            supervisor.stop(Duration.ofSeconds(10));
        }
    }

    @Test
    void aNodeThatRefusesItsSecretsStaysDownAndSaysWhy() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.create(data(), LocalPorts.fromBase(FreePorts.clusterBase(), 1), launch())) {
            // Given
            Files.writeString(data().resolve("secrets"), "1 half");
            List<String> heard = new CopyOnWriteArrayList<>();
            NodeSupervisor supervisor = new NodeSupervisor(cluster, recorder(heard));

            // When
            supervisor.start();
            supervisor.awaitAllDown();

            // Then
            assertThat(heard).containsExactly("started node-1", "gave up node-1: gm-node: the secrets are damaged");
        }
    }

    private static NodeSupervisor.Listener recorder(List<String> heard) {
        return new NodeSupervisor.Listener() {
            @Override
            public void onStarted(String nodeId) {
                heard.add("started " + nodeId);
            }

            @Override
            public void onRestarting(String nodeId, int exitStatus, Duration backoff) {
                heard.add("restarting " + nodeId + " after " + exitStatus + " in " + backoff);
            }

            @Override
            public void onNodesChanged(String what) {
                heard.add("changed: " + what);
            }

            @Override
            public void onGaveUp(String nodeId, String lastMessage) {
                heard.add("gave up " + nodeId + ": " + lastMessage);
            }
        };
    }

    private static LocalNode founder(String nodeId) {
        return new LocalNode(nodeId, "127.0.0.1", 7701, true, 1, "", LocalNode.State.RUNNING);
    }

    private Path data() {
        return directory.resolve("data");
    }

    private NodeLaunch launch() throws IOException {
        return new NodeLaunch(
                NodeLaunch.currentJava(),
                FakeNode.jar(directory),
                Optional.empty(),
                Optional.empty(),
                List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx32m"));
    }
}
