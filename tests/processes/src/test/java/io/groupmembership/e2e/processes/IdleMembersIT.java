package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The agent of an idle member holds no connection, and still learns all that concerns it. */
@ExtendWith(StartedResources.class)
@Needs("cc")
@Tag("long")
class IdleMembersIT {
    private static final String ESTABLISHED = "01";

    @Test
    void anIdleMemberSurvivesItsMonitorJoinsAgainAndTakesTheLead(@TempDir Path directory) throws Exception {
        ProcessCluster cluster =
                ProcessCluster.create(directory, "-Dgm.election-timeout=1s").startAll();
        FailoverTrial trial = new FailoverTrial(cluster, "idle", directory);
        AgentProcess leader = trial.join("leader");
        AgentProcess next = trial.join("next");
        AgentProcess idle = trial.join("idle");
        trial.awaitWorker(leader);

        trial.measure(() -> {
            awaitIdle(idle);
            trial.awaitThat("the others are connected", () -> usesApi(next, cluster) && usesApi(leader, cluster));

            String member = trial.group().path() + "/members/idle";
            Map<String, Object> change = Map.of("metadata", Map.of("role", "replica"));
            assertThat(trial.node().post(member, change).status()).isEqualTo(200);
            trial.awaitThat("it fetches its new metadata", () -> usesApi(idle, cluster));
            awaitIdle(idle);

            long incarnation = idle.incarnation();
            idle.signal(Signal.STOP);
            trial.awaitThat("it is removed", () -> trial.wasRemoved(idle));
            idle.signal(Signal.CONT);
            idle.incarnationAfter(incarnation);
            awaitIdle(idle);

            String monitor = monitorOf(trial, idle);
            cluster.kill(monitor);
            trial.awaitThat("it has another monitor", () -> !Set.of("", monitor).contains(monitorOf(trial, idle)));
            trial.assertHolds("it does not connect to the API", Duration.ofSeconds(3), () -> !usesApi(idle, cluster));

            trial.awaitThat("the lead moves", () -> trial.gm("lead", "idle").status() == 0);
            trial.awaitWorker(idle);
            assertThat(usesApi(idle, cluster)).isTrue();
        });
    }

    /** Empty during an election. */
    private static String monitorOf(FailoverTrial trial, AgentProcess agent) throws IOException, InterruptedException {
        return trial.node()
                .get(trial.group().path())
                .json()
                .path("members")
                .valueStream()
                .filter(member -> member.path("memberId").asText().equals(agent.id()))
                .map(member -> member.path("monitor").asText())
                .findFirst()
                .orElse("");
    }

    /** Waits until the agent stays without any connection. A moment is not enough: it may be between two attempts. */
    private static void awaitIdle(AgentProcess agent) {
        await(agent.id() + " has no connection")
                .pollInterval(Duration.ofMillis(250))
                .during(Duration.ofSeconds(3))
                .atMost(Duration.ofSeconds(100))
                .until(() -> remotePorts(agent), Set::isEmpty);
    }

    /** Ignores the connection that a monitor opens when an ack is late, which happens on a busy machine. */
    private static boolean usesApi(AgentProcess agent, ProcessCluster cluster) throws IOException {
        return cluster.nodeIds().stream()
                .map(node -> cluster.url(node).getPort())
                .anyMatch(remotePorts(agent)::contains);
    }

    /** Returns the ports at the other end of the agent's TCP connections. */
    private static Set<Integer> remotePorts(AgentProcess agent) throws IOException {
        Path process = Path.of("/proc", Long.toString(agent.pid()));
        Set<String> files = new HashSet<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    files.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException _) {
                    // it was closed meanwhile
                }
            }
        }
        List<String> sockets = new ArrayList<>(Files.readAllLines(process.resolve("net/tcp")));
        if (Files.exists(process.resolve("net/tcp6"))) {
            sockets.addAll(Files.readAllLines(process.resolve("net/tcp6")));
        }
        return sockets.stream()
                .map(line -> line.strip().split(" +", -1))
                .filter(fields -> fields[3].equals(ESTABLISHED) && files.contains("socket:[" + fields[9] + "]"))
                .map(fields -> Integer.parseInt(fields[2].split(":", -1)[1], 16))
                .collect(Collectors.toSet());
    }
}
