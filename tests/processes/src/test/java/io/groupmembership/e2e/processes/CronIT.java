package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A job that several machines start with {@code --or-skip} runs on one of them. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs("cc")
class CronIT {
    private static final int SKIPPED = 75;
    private static final int STOPPED = 3;

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory).startAll();
    }

    /** A job that notes each of its runs, and then does the rest. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Job(String group, String rest, String... options) {
        AgentProcess startOn(String machine) throws IOException {
            List<String> arguments = new ArrayList<>(List.of("--while-leader", "--or-skip"));
            arguments.addAll(List.of(options));
            arguments.addAll(List.of("--", "sh", "-c", "echo $GM_MEMBER_ID >>\"$0\"; " + rest, file().toString()));
            return AgentProcess.join(directory, cluster.urls(), group, machine, arguments.toArray(String[]::new));
        }

        Path file() {
            return directory.resolve(group + ".runs");
        }

        /** The machines on which it ran; waits for the first. */
        List<String> runs() {
            return await("a run of " + group)
                    .atMost(Nodes.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> Files.readAllLines(file()), runs -> !runs.isEmpty());
        }
    }

    /** What the group's history says, the newest first. No job has run for as long as its hold. */
    private static List<String> results(String group) throws Exception {
        return cluster.apis()
                .getFirst()
                .get("/v1/namespaces/default/groups/" + group + "/removals")
                .json()
                .path("removals")
                .valueStream()
                .map(removal -> removal.path("memberId").asText()
                        + removal.path("why").asText().replaceAll("^its command| after [0-3]\\.\\d s$", ""))
                .toList();
    }

    @Test
    void aShortJobRunsOnceAlthoughFourMachinesStartItTogetherAndOneIsLate() throws Exception {
        Job job = new Job("short", "true", "--hold", "10m");
        List<AgentProcess> punctual = new ArrayList<>();
        for (String machine : List.of("m1", "m2", "m3", "m4")) {
            punctual.add(job.startOn(machine));
        }

        String winner = job.runs().getFirst();
        for (AgentProcess agent : punctual) {
            if (!agent.id().equals(winner)) {
                assertThat(agent.exitStatus()).isEqualTo(SKIPPED);
            }
        }
        assertThat(job.startOn("late").exitStatus()).isEqualTo(SKIPPED);

        assertThat(job.runs()).containsExactly(winner);
        assertThat(Group.incarnations(new Group(cluster, "short").view())).containsOnlyKeys(winner);
    }

    @Test
    void afterTheHoldTheAgentReturnsTheJobsExitCodeAndTheNextRunIsFree() throws Exception {
        Job job = new Job("held", "exit 7", "--hold", "4s");

        assertThat(job.startOn("m1").exitStatus()).isEqualTo(7);

        // the hold counts from a moment before the job wrote
        Instant ran = Files.getLastModifiedTime(job.file()).toInstant();
        assertThat(Duration.between(ran, Instant.now())).isGreaterThan(Duration.ofSeconds(2));
        assertThat(job.startOn("m2").exitStatus()).isEqualTo(7);
        assertThat(job.runs()).containsExactly("m1", "m2");
        assertThat(results("held")).containsExactly("m2 exited with 7", "m1 exited with 7");
    }

    @Test
    void theAgentsJarsAloneCanRunAJob(@TempDir Path copy) throws Exception {
        Path jar = copy.resolve("sidecar/target").resolve(BuildHome.agentJar().getFileName());
        Files.createDirectories(jar.getParent());
        Files.copy(BuildHome.agentJar(), jar);
        Files.createSymbolicLink(jar.resolveSibling("lib"), BuildHome.agentJar().resolveSibling("lib"));

        AgentProcess agent = AgentProcess.ofBuild(
                copy,
                directory,
                cluster.urls(),
                "copied",
                "m1",
                "--while-leader",
                "--or-skip",
                "--hold=0s",
                "--",
                "sh",
                "-c",
                "exit 7");

        assertThat(agent.exitStatus()).isEqualTo(7);
    }

    @Test
    void aJobThatStillRunsIsSkippedEvenOnItsOwnMachine() throws Exception {
        Job job = new Job("long", "sleep 600");
        AgentProcess first = job.startOn("m1");
        job.runs();

        assertThat(job.startOn("m1").exitStatus()).isEqualTo(SKIPPED);
        assertThat(job.startOn("m2").exitStatus()).isEqualTo(SKIPPED);

        assertThat(job.runs()).containsExactly("m1");
        assertThat(first.linesWith("stopped ", "not-leading ")).isEmpty();
        assertThat(first.isAlive()).isTrue();
    }

    @Test
    void aJobThatLosesTheLeadIsStoppedAndNotRepeated() throws Exception {
        Job job = new Job("drained", "sleep 600");
        AgentProcess agent = job.startOn("m1");
        job.runs();

        cluster.apis().getFirst().post(new Group(cluster, "drained").member("m1"), Map.of("drained", true));

        assertThat(agent.exitStatus()).isEqualTo(STOPPED);
        assertThat(results("drained")).containsExactly("m1 exited with 143");
        assertThat(job.runs()).containsExactly("m1");
    }
}
