package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The agent of an idle member holds no connection, and still learns all that concerns it. */
@ExtendWith(StartedResources.class)
@Needs("cc")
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
            trial.awaitThat(
                    "only the idle member has no connection",
                    () -> !isConnected(idle) && isConnected(next) && isConnected(leader));

            long incarnation = idle.incarnation();
            idle.signal(Signal.STOP);
            trial.awaitThat("it is removed", () -> trial.wasRemoved(idle));
            idle.signal(Signal.CONT);
            idle.incarnationAfter(incarnation);
            trial.awaitThat("it is idle again", () -> !isConnected(idle));

            String monitor = monitorOf(trial, idle);
            cluster.kill(monitor);
            trial.awaitThat("it has another monitor", () -> !Set.of("", monitor).contains(monitorOf(trial, idle)));
            trial.assertHolds("it stays without a connection", Duration.ofSeconds(3), () -> !isConnected(idle));

            trial.awaitThat("the lead moves", () -> trial.gm("lead", "idle").status() == 0);
            trial.awaitWorker(idle);
            assertThat(isConnected(idle)).isTrue();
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

    private static boolean isConnected(AgentProcess agent) throws IOException {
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
                .anyMatch(fields -> fields[3].equals(ESTABLISHED) && files.contains("socket:[" + fields[9] + "]"));
    }
}
