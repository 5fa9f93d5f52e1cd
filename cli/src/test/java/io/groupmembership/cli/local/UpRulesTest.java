package io.groupmembership.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.protocol.cluster.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UpRulesTest {
    private static final ClusterFile THREE = ClusterDirectory.newClusterFile("local", LocalPorts.fromBase(7700, 3));

    @Test
    void aNewClusterIsCreatedIfNoneExists() {
        UpPlan plan = decide(Optional.empty(), Optional.empty(), Optional.empty());
        assertThat(plan.isNew()).isTrue();
        assertThat(plan.cluster().nodes()).hasSize(3);
        assertThat(plan.cluster().nodes().getFirst().httpPort()).isEqualTo(7701);
    }

    @Test
    void anExistingClusterKeepsItsSizeAndItsPorts() {
        assertThat(decide(Optional.of(THREE), Optional.of(3), Optional.of(7700)))
                .isEqualTo(new UpPlan(THREE, TimingProfile.USUAL, false));
        assertThatThrownBy(() -> decide(Optional.of(THREE), Optional.of(5), Optional.empty()))
                .hasMessageStartingWith("this cluster was made with 3 nodes, not 5: omit --nodes");
        assertThatThrownBy(() -> decide(Optional.of(THREE), Optional.empty(), Optional.of(8700)))
                .hasMessageStartingWith("this cluster keeps its ports, which start after 7700");
    }

    @Test
    void aClusterStaysAsFastAsItWasMade() {
        Optional<ClusterFile> made = Optional.of(THREE);
        Optional<Integer> none = Optional.empty();
        assertThat(UpPlan.decide(Optional.empty(), TimingProfile.USUAL, none, none, true)
                        .timing())
                .isEqualTo(TimingProfile.FAST);
        assertThat(UpPlan.decide(made, TimingProfile.FAST, none, none, false).timing())
                .isEqualTo(TimingProfile.FAST);
        assertThat(UpPlan.decide(made, TimingProfile.FAST, none, none, true).timing())
                .isEqualTo(TimingProfile.FAST);
        assertThatThrownBy(() -> UpPlan.decide(made, TimingProfile.USUAL, none, none, true))
                .hasMessageStartingWith("this cluster was made without --fast, and keeps its timing");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 2, 4, 6, 7})
    void aClusterHasOneThreeOrFiveNodes(int nodes) {
        assertThatThrownBy(() -> decide(Optional.empty(), Optional.of(nodes), Optional.empty()))
                .hasMessageContaining("1, 3 or 5 nodes");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1023, 65_401, 70_000})
    void portsMustBeUnprivilegedAndWithinRange(int base) {
        assertThatThrownBy(() -> decide(Optional.empty(), Optional.empty(), Optional.of(base)))
                .hasMessageContaining("--base-port " + base);
    }

    @Test
    void pausesBetweenRestartsDoubleUpToTenSeconds() {
        Duration backoff = Duration.ZERO;
        StringBuilder pauses = new StringBuilder();
        for (int i = 0; i < 7; i++) {
            backoff = restart(137, Duration.ofSeconds(1), backoff);
            pauses.append(backoff.toMillis()).append(' ');
        }
        assertThat(pauses).hasToString("500 1000 2000 4000 8000 10000 10000 ");
        assertThat(restart(137, Duration.ofSeconds(31), backoff)).isEqualTo(Duration.ofMillis(500));
    }

    @Test
    void aNodeThatCannotStartIsNotStartedAgain() {
        assertThat(RestartDecision.after(3, "gm-node: why", Duration.ofSeconds(1), Duration.ZERO))
                .isEqualTo(new RestartDecision.GiveUp());
        assertThat(RestartDecision.after(4, "gm-node: why", Duration.ofSeconds(99), Duration.ZERO))
                .isEqualTo(new RestartDecision.GiveUp());
        assertThat(RestartDecision.after(0, "gm-node: why", Duration.ofSeconds(1), Duration.ZERO))
                .isInstanceOf(RestartDecision.Restart.class);
    }

    @Test
    void aProcessIdThatWasGivenOutAgainIsNotTakenForTheOldProcess() {
        ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current());
        assertThat(self.find()).isPresent();
        assertThat(new ProcessIdentity(self.pid(), self.startedAtMillis() - 60_000).find())
                .isEmpty();
        assertThat(new UpPidFile(self.pid(), 1, true, Map.of(), Map.of(), 0).supervisor())
                .isEmpty();
    }

    @Test
    void theRunningProcessesAreReadBackFromTheirFile(@TempDir Path directory) throws IOException {
        UpPidFile up = new UpPidFile(1, 2, true, Map.of("node-1", 3L), Map.of("node-1", 4L), 0);
        up.write(directory.resolve("up.json"));
        assertThat(UpPidFile.read(directory.resolve("up.json"))).contains(up);
        Files.writeString(directory.resolve("up.json"), "{ half");
        assertThat(UpPidFile.read(directory.resolve("up.json"))).isEmpty();
        assertThat(UpPidFile.read(directory.resolve("none.json"))).isEmpty();
    }

    @Test
    void aLogThatHasGrownIsSetAside(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("logs/node-1.log");
        NodeLog.prepare(log);
        Files.write(log, new byte[(int) NodeLog.MAX_BYTES + 1]);
        NodeLog.prepare(log);
        assertThat(log).doesNotExist();
        assertThat(directory.resolve("logs/node-1.log.1")).exists();
    }

    @Test
    void aCheckoutThatJavaCannotLoadFromIsNamed() {
        assertThatThrownBy(() -> NodeLaunch.ofHome(Path.of("/home/me/work!")))
                .hasMessageContaining("ends in '!'")
                .hasMessageContaining("/home/me/work!");
        assertThatThrownBy(() -> NodeLaunch.ofHome(Path.of("/home/me/a!b"))).hasMessageContaining("is not built");
    }

    @Test
    void aDebuggersPortIsForOneProcessAndOtherOptionsAreForAll() {
        Map<String, String> environment = new HashMap<>(Map.of(
                "JAVA_TOOL_OPTIONS",
                "-Xmx2g -agentlib:jdwp=transport=dt_socket,server=y,address=5005 -Dx=-agentlib:jdwp",
                "_JAVA_OPTIONS",
                "-Dcom.sun.management.jmxremote.port=9010",
                "PATH",
                "-agentlib:jdwp=x"));

        InheritedJavaOptions.dropPorts(environment);

        assertThat(environment)
                .containsOnly(
                        Map.entry("JAVA_TOOL_OPTIONS", "-Xmx2g  -Dx=-agentlib:jdwp"),
                        Map.entry("PATH", "-agentlib:jdwp=x"));
    }

    @Test
    void theCauseOfAStackTraceIsShownAndEarlierRunsAreIgnored(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("node.log");
        Files.writeString(log, "gm-node: node-1 serves\n");
        long from = NodeLog.end(log);
        Files.writeString(
                log, "Failed\nCaused by: no such file\n\tat X.java:3\n\t... 5 more\n", StandardOpenOption.APPEND);
        assertThat(NodeLog.lastMessage(log, from)).isEqualTo("Caused by: no such file");
        assertThat(NodeLog.lastMessage(log)).isEqualTo("gm-node: node-1 serves");
    }

    @Test
    void aNodesOwnErrorMessageIsPreferredToTheLastLogLine(@TempDir Path directory) throws IOException {
        Path log = directory.resolve("node.log");
        assertThat(NodeLog.lastMessage(log)).startsWith("no log at");
        Files.writeString(log, "one\ngm-node: the port is taken\nstack trace\n\n");
        assertThat(NodeLog.lastMessage(log)).isEqualTo("gm-node: the port is taken");
        Files.writeString(log, "one\ntwo\n\n");
        assertThat(NodeLog.lastMessage(log)).isEqualTo("two");
    }

    private static UpPlan decide(Optional<ClusterFile> existing, Optional<Integer> nodes, Optional<Integer> basePort) {
        return UpPlan.decide(existing, TimingProfile.USUAL, nodes, basePort, false);
    }

    private static Duration restart(int exitStatus, Duration ranFor, Duration lastBackoff) {
        return RestartDecision.after(exitStatus, "gm-node: why", ranFor, lastBackoff)
                        instanceof RestartDecision.Restart(Duration backoff)
                ? backoff
                : Duration.ZERO;
    }
}
