package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.Writers.Run;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever happens to the leader among three agents with {@code --while-leader}, another one starts the command, and
 * no process of the old command is alive then. The trials mostly wait, so they run side by side, each in its own group.
 */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs({"root", "iptables", "cc", "curl"})
class WhileLeaderIT {
    private static final Map<String, Integer> DEFAULT_POLICY = Map.of("intervalMillis", 5_000, "misses", 3);
    private static final Map<String, Integer> SHORT = Map.of("intervalMillis", 1_000, "misses", 3);
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final int RUNAWAYS = 6;
    private static final int KILLED = 128 + 9;

    @TempDir
    Path directory;

    private final List<DynamicTest> trials = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /** One group starts at a time: dozens of starting agents would make the others miss their heartbeats. */
    private final ReentrantLock starting = new ReentrantLock(true);

    private interface Joiner {
        void join(Writers writers, String id) throws IOException;
    }

    private interface Step {
        void take(Writers writers, Run leader) throws Exception;
    }

    @TestFactory
    List<DynamicTest> oneWriterAtATime() throws Exception {
        ProcessCluster cluster =
                ProcessCluster.create(directory, "-Dgm.election-timeout=1s").startAll();
        Step killCommand = (writers, leader) -> Signal.KILL.to(writers.commandOf(leader));
        Step terminateAgent = (_, leader) -> leader.agent().terminate();
        Step killAgent = (_, leader) -> leader.agent().signal(Signal.KILL);
        Step freezeAgent = (_, leader) -> leader.agent().signal(Signal.STOP);
        Step killEverything = (writers, leader) -> Signal.KILL.to(writers.everythingOf(leader));
        Step cutOff = (writers, leader) -> writers.cutOff(leader.member());
        Step drain = (writers, leader) -> writers.drain(leader.member());

        trial(
                cluster,
                "everything-paused",
                DEFAULT_POLICY,
                writer("plain"),
                (w, leader) -> pauseEverything(cluster, w, leader));
        trial(cluster, "cut-off-and-back", DEFAULT_POLICY, writer("plain"), WhileLeaderIT::cutOffAndReconnect);
        trial(cluster, "writer-frozen", DEFAULT_POLICY, WhileLeaderIT::joinWithCheck, WhileLeaderIT::freezeWriter);
        trial(cluster, "agent-killed", DEFAULT_POLICY, writer("plain"), survives(killAgent));
        trial(cluster, "everything-killed", DEFAULT_POLICY, writer("plain"), survives(killEverything));
        trial(cluster, "agent-frozen", DEFAULT_POLICY, writer("plain"), survives(freezeAgent));

        trial(cluster, "slow-cut-off", DEFAULT_POLICY, writer("slow"), warnsAndSurvives(cutOff));
        trial(cluster, "slow-agent-killed", DEFAULT_POLICY, writer("slow"), warnsAndSurvives(killAgent));
        trial(cluster, "slow-agent-frozen", DEFAULT_POLICY, writer("slow"), warnsAndSurvives(freezeAgent));
        trial(cluster, "slow-drained", DEFAULT_POLICY, writer("slow"), warnsAndSurvives(drain));
        trial(cluster, "slow-cut-off-1s", SHORT, writer("slow"), survives(cutOff));
        trial(cluster, "slow-agent-killed-1s", SHORT, writer("slow"), survives(killAgent));
        trial(cluster, "slow-agent-frozen-1s", SHORT, writer("slow"), survives(freezeAgent));

        runaways(cluster, "runaways-agent-killed", DEFAULT_POLICY, killAgent);
        runaways(cluster, "runaways-agent-frozen", DEFAULT_POLICY, freezeAgent);
        runaways(cluster, "runaways-cut-off", DEFAULT_POLICY, cutOff);
        runaways(cluster, "runaways-agent-killed-1s", SHORT, killAgent);
        runaways(cluster, "runaways-agent-frozen-1s", SHORT, freezeAgent);
        runaways(cluster, "runaways-drained", DEFAULT_POLICY, drain);
        runaways(cluster, "runaways-parent-killed", DEFAULT_POLICY, killCommand);
        runaways(cluster, "runaways-agent-terminated", DEFAULT_POLICY, terminateAgent);

        trial(cluster, "writer-killed", DEFAULT_POLICY, writer("plain"), (writers, leader) -> {
            survives(killCommand).take(writers, leader);
            assertThat(leader.agent().exitStatus()).isEqualTo(KILLED);
        });
        trial(cluster, "agent-terminated", DEFAULT_POLICY, writer("plain"), survives(terminateAgent));
        trial(cluster, "drained", DEFAULT_POLICY, writer("plain"), survives(drain));
        trial(
                cluster,
                "shell-killed",
                DEFAULT_POLICY,
                writer("shell"),
                (writers, leader) -> survives(killCommand).take(writers, writers.awaitRun(leader.token() - 1, 2)));

        trial(
                cluster,
                "a-wrapper-gives-two-writers",
                DEFAULT_POLICY,
                WhileLeaderIT::joinWithWrapper,
                (writers, leader) -> {
                    drain.take(writers, leader);
                    awaitTwoWriters(writers.journal());
                });
        return trials;
    }

    /** All trials start, even if only some are selected and awaited. */
    @AfterEach
    void endTrials() throws InterruptedException {
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            thread.join(Nodes.TIMEOUT.toMillis());
        }
    }

    // ---- the members

    private static Joiner writer(String kind) {
        return (writers, id) -> writers.join(id, kind);
    }

    private static void joinWithCheck(Writers writers, String id) throws IOException {
        String wroteLately = "find '%s' -newermt '2 seconds ago' | grep -q ."
                .formatted(writers.journal().file());
        writers.join(id, "plain", "--check", wroteLately);
    }

    /** What people write without {@code --while-leader}. It shows that the journal can reveal two writers. */
    private static void joinWithWrapper(Writers writers, String id) throws IOException {
        String wrapper =
                "curl -fsS --noproxy '*' -o /dev/null \"$GM_AGENT/v1/self?wait=leader&timeout=600\" && exec \"$@\"";
        List<String> arguments = new ArrayList<>(List.of("--on-fence", "stop", "--", "sh", "-c", wrapper, "sh"));
        arguments.addAll(writers.journal().writer("plain"));
        writers.join(id, arguments);
    }

    // ---- what happens to them

    private static Step survives(Step fault) {
        return (writers, leader) -> {
            fault.take(writers, leader);
            writers.awaitSuccessor(leader);
        };
    }

    private static Step warnsAndSurvives(Step fault) {
        return (writers, leader) -> {
            survives(fault).take(writers, leader);
            assertThat(writers.journal().warnedRuns()).as("got SIGTERM first").contains(leader.token());
        };
    }

    private static void cutOffAndReconnect(Writers writers, Run leader) throws Exception {
        long incarnation = leader.agent().incarnation();
        writers.cutOff(leader.member());
        Run next = writers.awaitSuccessor(leader);

        writers.reconnect();
        leader.agent().incarnationAfter(incarnation);
        writers.drainAllBut(leader.member());

        await("the first member runs its command again")
                .atMost(Nodes.TIMEOUT)
                .until(() -> writers.awaitSuccessor(next).member().equals(leader.member()));
    }

    private static void freezeWriter(Writers writers, Run leader) throws Exception {
        await("the check passes")
                .atMost(Nodes.TIMEOUT)
                .until(() -> leader.member().api().get("/leader").status() == 200);

        Signal.STOP.to(writers.commandOf(leader));

        assertThat(writers.awaitSuccessor(leader).member()).isNotEqualTo(leader.member());
        assertThat(leader.agent().isAlive()).isTrue();
    }

    /** Nothing on a paused machine can stop a writer that wakes first, so here the store has to refuse it. */
    private void pauseEverything(ProcessCluster cluster, Writers writers, Run leader) throws Exception {
        assertThat(put(cluster, writers, leader, "first").status()).isZero();
        List<Long> everything = writers.pauseEverythingOf(leader);
        Run next = writers.awaitRun(leader.token(), 1);

        Signal.CONT.to(writers.commandOf(leader));
        awaitTwoWriters(writers.journal());
        GmRun late = put(cluster, writers, leader, "late");

        assertThat(late.status()).as("%s", late).isNotZero();
        assertThat(late.err()).contains("lead");
        assertThat(gm(cluster, "kv", "get", "paused").out()).startsWith("first");
        assertThat(put(cluster, writers, next, "next").status()).isZero();
        Signal.CONT.to(everything);
        await("the late writer is ended")
                .atMost(Nodes.TIMEOUT)
                .until(() -> writers.journal().alive(leader.token()).isEmpty());
    }

    private static void awaitTwoWriters(Journal journal) {
        await("two writers")
                .atMost(Nodes.TIMEOUT)
                .until(() ->
                        !journal.lateLines().isEmpty() && !journal.crowdedRuns().isEmpty());
    }

    private GmRun put(ProcessCluster cluster, Writers writers, Run run, String value) throws Exception {
        return gm(
                cluster,
                "kv",
                "put",
                "paused",
                value,
                "--if-leader",
                writers.group().name() + ":" + run.token());
    }

    private GmRun gm(ProcessCluster cluster, String... arguments) throws Exception {
        return GmRun.of(directory, Map.of("GM_SERVER", cluster.urls()), arguments);
    }

    // ---- running them side by side

    private void runaways(ProcessCluster cluster, String name, Map<String, Integer> policy, Step fault) {
        trial(
                cluster,
                name,
                policy,
                writer("runaways"),
                (writers, leader) -> survives(fault).take(writers, writers.awaitRun(leader.token() - 1, RUNAWAYS)));
    }

    private void trial(ProcessCluster cluster, String name, Map<String, Integer> policy, Joiner joiner, Step step) {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            Writers writers = Writers.of(cluster, new Group(cluster, name), directory);
            try {
                step.take(writers, start(writers, policy, joiner));
                return true;
            } catch (Exception | AssertionError e) {
                throw new AssertionError(name + ": " + e + "\n" + writers.outputs(), e);
            } finally {
                writers.end();
            }
        });
        threads.add(Thread.ofPlatform().daemon().name(name).start(task));
        trials.add(DynamicTest.dynamicTest(name, () -> task.get(15, TimeUnit.MINUTES)));
    }

    private Run start(Writers writers, Map<String, Integer> policy, Joiner joiner) throws Exception {
        starting.lockInterruptibly();
        try {
            writers.group().withPolicy(policy);
            for (String id : IDS) {
                joiner.join(writers, id);
            }
            writers.awaitMembers();
            return writers.awaitRun(0, 1);
        } finally {
            starting.unlock();
        }
    }
}
