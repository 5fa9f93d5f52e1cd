package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A planned change gives no work to a member that can't do it, and stops no work without need. */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs("cc")
class PlannedChangesIT {
    /** A member preempts after it has stood by for 30 s. */
    private static final Duration PAST_A_PREEMPTION = Duration.ofSeconds(60);

    private static final Duration PAST_A_HANDOVER = Duration.ofSeconds(15);
    private static final Map<String, Integer> SHORT = Map.of("intervalMillis", 1_000, "misses", 3);

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = ProcessCluster.create(directory, "-Dgm.election-timeout=1s").startAll();
    }

    @TestFactory
    List<DynamicTest> workGoesOnlyToAMemberThatCanDoIt() throws Exception {
        return new FailoverTrials(cluster, directory)
                .add("preferred-member-is-dead", PlannedChangesIT::preferredMemberIsDead)
                .add("preferred-member-was-never-reached", PlannedChangesIT::preferredMemberWasNeverReached)
                .add("move-to-a-dead-member", PlannedChangesIT::moveToADeadMember)
                .add("drain-before-a-dead-standby", PlannedChangesIT::drainBeforeADeadStandby)
                .add("restart-before-the-last-standby-which-is-dead", PlannedChangesIT::restartBeforeADeadStandby)
                .add("drain-beside-a-dead-taker", PlannedChangesIT::drainBesideADeadTaker)
                .add("one-shard-stops-slowly", PlannedChangesIT::oneShardStopsSlowly)
                .add("eviction-with-a-slow-stop-command", PlannedChangesIT::evictionWithASlowStopCommand)
                .start();
    }

    /** These run apart from the others, whose load could make a short lease expire. */
    @TestFactory
    List<DynamicTest> thePolicyChanges() throws Exception {
        return new FailoverTrials(cluster, directory)
                .add("declared-dead-with-three-monitors", PlannedChangesIT::declaredDeadWithThreeMonitors)
                .add("longer-policy", PlannedChangesIT::longerPolicy)
                .start();
    }

    private static FailoverTrial.Step preferredMemberIsDead(FailoverTrial trial) throws Exception {
        assertThat(trial.gm("policy", "--outlast", "100s", "--preempt").status())
                .isZero();
        trial.join("a");
        return trial.keepsWorking(
                PAST_A_PREEMPTION, () -> trial.join("b", "--priority", "10").kill());
    }

    private static FailoverTrial.Step preferredMemberWasNeverReached(FailoverTrial trial) throws Exception {
        assertThat(trial.gm("policy", "--outlast", "100s", "--preempt").status())
                .isZero();
        trial.join("a");
        String announced = "127.0.0.1:" + FreePorts.next();
        String actual = "127.0.0.1:" + FreePorts.next();
        return trial.keepsWorking(PAST_A_PREEMPTION, () -> {
            trial.startWriter("b", "--priority", "10", "--heartbeat-address", announced, "--heartbeat-listen", actual);
            trial.group()
                    .awaitView("b has joined", view -> Group.incarnations(view).containsKey("b"));
        });
    }

    private static FailoverTrial.Step moveToADeadMember(FailoverTrial trial) throws Exception {
        trial.outlast();
        trial.join("a");
        AgentProcess b = trial.join("b");
        FailoverTrial.Step leaderWorksOn = trial.keepsWorking(PAST_A_HANDOVER, () -> {});
        return () -> {
            b.kill();
            NodeApi.Answer answer = trial.node().post(trial.group().path() + "/leaders", Map.of("memberId", "b"));
            leaderWorksOn.take();
            assertThat(answer.status()).as("%s", answer).isEqualTo(409);
        };
    }

    private static FailoverTrial.Step drainBeforeADeadStandby(FailoverTrial trial) throws Exception {
        trial.outlast();
        AgentProcess a = trial.join("a");
        AgentProcess b = trial.join("b");
        AgentProcess c = trial.join("c");
        return () -> {
            b.kill();
            trial.drain(a);
            trial.awaitWorker(c);
        };
    }

    private static FailoverTrial.Step restartBeforeADeadStandby(FailoverTrial trial) throws Exception {
        trial.outlast();
        AgentProcess a = trial.join("a");
        AgentProcess b = trial.join("b");
        return () -> {
            b.kill();
            a.terminate();
            trial.group()
                    .awaitView("a has left", view -> !Group.incarnations(view).containsKey("a"));
            AgentProcess c = trial.join("c");
            trial.awaitWorker(c);
        };
    }

    /** The dead member has no shard, because those would have to wait for its lease. */
    private static FailoverTrial.Step drainBesideADeadTaker(FailoverTrial trial) throws Exception {
        trial.outlast();
        trial.divide(2);
        AgentProcess a = trial.join("a");
        AgentProcess b = trial.join("b");
        trial.awaitWriters(a.pid(), 1);
        trial.awaitWriters(b.pid(), 1);
        AgentProcess c = trial.join("c");
        return () -> {
            c.kill();
            trial.drain(a);
            trial.awaitWorker(b);
        };
    }

    private static FailoverTrial.Step oneShardStopsSlowly(FailoverTrial trial) throws Exception {
        trial.divide(12);
        Path slow = trial.file("slow");
        // only one command can remove the file
        String script =
                "trap \"rm '%s' 2>/dev/null && sleep 50; exit\" TERM; %s & wait".formatted(slow, trial.writer());
        AgentProcess a = trial.start(cluster.urls(), "a", script, "--stop-grace", "60s", "--stop-target", "first");
        AgentProcess b = trial.join("b", "--stop-grace", "60s");
        AgentProcess c = trial.join("c", "--stop-grace", "60s");
        List.of(a, b, c).forEach(agent -> trial.awaitWriters(agent.pid(), 4));
        return () -> {
            Files.createFile(slow);
            a.terminate();
            trial.awaitWriters(a.pid(), 1);
            b.terminate();
            trial.awaitWriters(c.pid(), 11);
            trial.awaitWriters(a.pid(), 1);
            trial.awaitWorker(c);
        };
    }

    /** The stop command is a writer too, so the journal shows if the next run begins beside it. */
    private static FailoverTrial.Step evictionWithASlowStopCommand(FailoverTrial trial) throws Exception {
        trial.outlast();
        AgentProcess a = trial.join("a", "--stop-command", "timeout 20 " + trial.writer() + "; true");
        AgentProcess b = trial.join("b");
        trial.awaitWorker(a);
        return () -> {
            assertThat(trial.node().delete(trial.group().member("a")).status()).isEqualTo(202);
            trial.awaitWorker(b);
            a.awaitOutput("\nstopped ");
        };
    }

    private static FailoverTrial.Step longerPolicy(FailoverTrial trial) throws Exception {
        trial.group().withPolicy(SHORT);
        trial.join("a");
        trial.join("b");
        return trial.keepsWorking(
                PAST_A_HANDOVER, () -> trial.group().withPolicy(Map.of("intervalMillis", 1_000, "misses", 5)));
    }

    private static FailoverTrial.Step declaredDeadWithThreeMonitors(FailoverTrial trial) throws Exception {
        trial.outlast();
        AgentProcess a = trial.join("a");
        AgentProcess b = trial.join("b");
        trial.awaitWorker(a);
        return () -> {
            a.kill();
            trial.group().withPolicy(SHORT);
            trial.assertHolds("the old lease counts", PAST_A_HANDOVER, () -> !trial.wasRemoved(a));
            assertThat(trial.gm("declare-dead", "b", "--yes").err()).contains("is not missing heartbeats");
            GmRun declared = trial.gm("declare-dead", "a", "--yes");
            assertThat(declared.status()).as("%s", declared).isZero();
            trial.awaitWorker(b);
        };
    }
}
