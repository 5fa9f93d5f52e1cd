package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.WatchStream;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member that answers heartbeats but gets no request through loses the work that it can't do, if another member can
 * do it. Refusals and outages stop nothing once they are over.
 */
@Tag("long")
@ExtendWith(StartedResources.class)
@Needs("cc")
class DisconnectedMembersIT {
    private static final int STREAMS = 20;
    private static final int FILLERS = 32;
    private static final String FROZEN = "node-3";
    private static final Duration OUTAGE = Duration.ofSeconds(16);
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(3);

    /** Longer than it takes to remove a stalled member with the default policy. */
    private static final Duration PAST_A_REMOVAL = Duration.ofSeconds(75);

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    private final List<WatchStream> watchers = new ArrayList<>();
    private final Queue<Group> fillers = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = ProcessCluster.create(directory, "-Dgm.election-timeout=1s", "-Dgm.max-watchers=" + STREAMS)
                .startAll();
    }

    @AfterEach
    void endFaults() throws Exception {
        watchers.forEach(WatchStream::end);
        cluster.resume(FROZEN);
        cluster.restart();
    }

    @TestFactory
    List<DynamicTest> theOnlyServerOfAMemberIsFrozen() throws Exception {
        FailoverTrials trials = new FailoverTrials(cluster, directory);
        String frozen = cluster.url(FROZEN).toString();
        trials.add("next-leader-without-http", trial -> {
            AgentProcess a = trial.join("a");
            trial.joinThrough(frozen, "b");
            AgentProcess c = trial.join("c");
            return () -> {
                a.terminate();
                trial.awaitWorker(c);
            };
        });
        trials.add("failed-check-without-http", trial -> {
            Path healthy = Files.createFile(trial.file("healthy"));
            AgentProcess a = trial.joinThrough(frozen, "a", "--check", "test -e '" + healthy + "'");
            AgentProcess b = trial.join("b");
            trial.awaitWorker(a);
            return () -> {
                Files.delete(healthy);
                trial.awaitWorker(b);
            };
        });
        trials.add("nobody-is-better-off", trial -> {
            AgentProcess a = trial.join("a");
            AgentProcess b = trial.joinThrough(frozen, "b");
            AgentProcess c = trial.joinThrough(frozen, "c");
            return () -> {
                a.terminate();
                trial.awaitThat("a has left", () -> trial.wasRemoved(a));
                trial.assertHolds("b and c stay", PAST_A_REMOVAL, () -> !trial.wasRemoved(b) && !trial.wasRemoved(c));
            };
        });
        trials.add("working-leader-without-http", trial -> {
            AgentProcess a = trial.joinThrough(frozen, "a");
            trial.join("b");
            // a change that the agent can't fetch makes it notice that it is disconnected
            return trial.keepsWorking(PAST_A_REMOVAL, () -> trial.drain(a));
        });
        cluster.pause(FROZEN);
        await("the other nodes take writes")
                .ignoreExceptions()
                .untilAsserted(() -> new Group(cluster, "probe").withPolicy(Group.SLOW_HEARTBEATS));
        return trials.start();
    }

    @TestFactory
    List<DynamicTest> watchersOfAnotherNamespaceTakeAllStreams() throws Exception {
        FailoverTrials trials = new FailoverTrials(cluster, directory);
        for (NodeApi node : cluster.apis()) {
            assertThatIOException()
                    .isThrownBy(() -> {
                        for (int i = 0; i <= STREAMS; i++) {
                            watchers.add(WatchStream.open(node, "/v1/namespaces/other/kv/key", ""));
                        }
                    })
                    .withMessageContaining("503");
        }
        assertThat(watchers).isNotEmpty();
        return trials.add("all-streams-taken", trial -> () -> trial.awaitWorker(trial.startWriter("a")))
                .start();
    }

    @TestFactory
    List<DynamicTest> theClusterWasFull() throws Exception {
        FailoverTrials trials = new FailoverTrials(cluster, directory);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Integer> status : threads.invokeAll(
                    Collections.<Callable<Integer>>nCopies(FILLERS, this::createGroupsUntilRefused))) {
                assertThat(status.get()).isEqualTo(507);
            }
        }
        trials.add("room-after-a-refusal", trial -> {
            AgentProcess a = trial.startWriter("a");
            a.awaitOutput("is full");
            return () -> {
                for (int i = 0; i < 100; i++) {
                    assertThat(trial.node().delete(fillers.remove().path()).status())
                            .isBetween(200, 204);
                }
                trial.awaitWorker(a);
            };
        });
        return trials.start();
    }

    /** Returns the status of the refusal. */
    private int createGroupsUntilRefused() throws IOException, InterruptedException {
        NodeApi node = cluster.apis().getFirst();
        while (true) {
            Group group = new Group(cluster, "filler-" + UUID.randomUUID());
            int status =
                    node.put(group.path() + "/policy", Group.SLOW_HEARTBEATS).status();
            if (status == 200) {
                fillers.add(group);
            } else if (status != 503) {
                return status;
            }
        }
    }

    @TestFactory
    List<DynamicTest> allNodesAreDownForAWhile() throws Exception {
        FailoverTrials trials = new FailoverTrials(cluster, directory);
        CountDownLatch back = new CountDownLatch(1);
        FailoverTrial.Step awaitNodes =
                () -> assertThat(back.await(RESTART_TIMEOUT.plus(OUTAGE).toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
        trials.add("program-ends-in-an-outage", trial -> {
            trial.outlast();
            AgentProcess a = trial.join("a");
            AgentProcess b = trial.join("b");
            trial.awaitWorker(a);
            return () -> {
                trial.writers().forEach(ProcessHandle::destroyForcibly);
                awaitNodes.take();
                trial.awaitThat("the agent exits", () -> !a.isAlive());
                trial.startWriter("a");
                trial.awaitWorker(b);
            };
        });
        trials.add("agent-killed-in-an-outage", trial -> {
            trial.outlast();
            AgentProcess a = trial.join("a");
            AgentProcess b = trial.join("b");
            trial.awaitWorker(a);
            return () -> {
                a.signal(Signal.KILL);
                awaitNodes.take();
                trial.awaitWorker(b);
            };
        });
        trials.add("stop-command-outlives-an-outage", trial -> {
            AgentProcess a = trial.join("a", "--stop-command", "timeout 50 " + trial.writer() + "; true");
            AgentProcess b = trial.join("b");
            trial.awaitWorker(a);
            return () -> {
                awaitNodes.take();
                trial.awaitWorker(b);
                a.awaitOutput("\nstopped ");
            };
        });
        cluster.killAll();
        Instant killed = Instant.now();
        List<DynamicTest> tests = trials.start();
        await().during(OUTAGE).until(() -> cluster.runningNodeIds().isEmpty());
        cluster.startAll(RESTART_TIMEOUT);
        back.countDown();
        System.out.println("the nodes were down for "
                + Duration.between(killed, Instant.now()).toSeconds() + " s");
        return tests;
    }
}
