package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.Writers.Member;
import io.groupmembership.e2e.processes.Writers.Run;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** How the stop time of {@code --while-leader} fits a group's policy, on nodes with the default timeouts. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"root", "iptables", "cc"})
class StopTimeIT {
    private static final int GROUPS = 6;
    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(15);

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(
                        directory, "-Dgm.election-timeout=500ms", "-Dgm.node-timeout=2s", "-Dgm.tick=500ms")
                .startAll();
    }

    private static Writers writers(String group) throws IOException {
        return Writers.of(cluster, new Group(cluster, group), directory);
    }

    @Test
    void theDeathOfTheRaftLeaderOrOfAFollowerStopsNoCommand() throws Exception {
        // they start one after the other, so the death meets each at another point between its heartbeats
        List<Writers> groups = new ArrayList<>();
        List<Run> runs = new ArrayList<>();
        for (int i = 0; i < GROUPS; i++) {
            Writers writers = writers("steady-" + i);
            writers.join("a", "plain");
            groups.add(writers);
            runs.add(writers.awaitRun(0, 1));
        }

        for (boolean raftLeader : List.of(true, false)) {
            List<String> monitors = groups.stream()
                    .map(writers ->
                            writers.group().view().at("/members/0/monitor").asText())
                    .toList();
            String victim = (raftLeader ? List.of(cluster.leader()) : cluster.followers())
                    .stream().filter(monitors::contains).findFirst().orElseThrow();
            cluster.kill(victim);
            awaitLeasesBeyond(DEFAULT_LEASE, runs);
            cluster.restart(victim);
        }

        for (int i = 0; i < GROUPS; i++) {
            Run run = runs.get(i);
            assertThat(run.agent().linesWith("stopped ", "not-leading ")).isEmpty();
            assertThat(groups.get(i).journal().alive(run.token())).hasSize(1);
        }
        groups.forEach(Writers::end);
    }

    @Test
    void whenThePolicyShrinksTheStopTimeShrinksWithIt() throws Exception {
        Writers writers = writers("shrinking");
        writers.join("a", "slow", "--stop-time", "5s");
        Run first = writers.awaitRun(0, 1);
        writers.join("b", "slow").agent().incarnation();

        // a lease of 5.8 s, of which 4.8 s are left when the next heartbeat is due
        writers.group().withPolicy(Map.of("intervalMillis", 1_000, "misses", 7));

        first.agent().awaitOutput("to stop instead of 5s");
        Run leader = writers.awaitRun(0, 1);
        awaitLeasesBeyond(DEFAULT_LEASE, List.of(leader));
        assertThat(writers.journal().warnedRuns()).doesNotContain(leader.token());
        leader.agent().signal(Signal.STOP);
        writers.awaitSuccessor(leader);
        assertThat(writers.journal().warnedRuns()).contains(leader.token());
    }

    @Test
    void aStopTimeThatDoesNotFitIsRefused() throws Exception {
        Writers writers = writers("refused");

        AgentProcess agent = writers.join("a", "plain", "--stop-time", "8s").agent();

        assertThat(agent.exitStatus()).isEqualTo(2);
        assertThat(agent.outputAfterExit()).contains("--stop-time");
        assertThat(writers.journal().lines()).isEmpty();
        assertThat(cluster.apis().getFirst().get(writers.group().path()).json().path("members"))
                .isEmpty();
    }

    @Test
    void aStopTimeThatANodesDeathCouldCutIntoGetsAWarningAndTheDefaultDoesNot() throws Exception {
        Writers writers = writers("warned");

        Member tight = writers.join("a", "plain", "--stop-time", "5s");
        writers.awaitRun(0, 1);
        Member usual = writers.join("b", "plain");
        writers.awaitMembers();

        tight.agent().awaitOutput("warning");
        assertThat(usual.agent().linesWith("warning")).isEmpty();
    }

    /** Waits until each has a lease that ends later than this long from now, which takes further heartbeats. */
    private static void awaitLeasesBeyond(Duration time, List<Run> runs) {
        long nanos = BootClock.system().nanos() + time.toNanos();
        for (Run run : runs) {
            await("a later lease")
                    .atMost(Nodes.TIMEOUT)
                    .pollInterval(Duration.ofMillis(250))
                    .until(
                            () -> run.member().api().get("/v1/self").json(),
                            self -> self.path("leaseEndsBoottimeNanos").asLong() > nanos);
        }
    }
}
