package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What happens to a running cluster of 0.5.0 or 0.2.0, with which this release does not mix, on each way up. It needs the
 * builds of those releases and of 0.6.0: {@code gm soak upgrade} makes them.
 */
@ExtendWith(StartedResources.class)
class OldReleaseSoak {
    private static final String KEY = "/v1/namespaces/default/kv/kept";

    /** Longer than a lease, so that members would be fenced if nobody renewed it. */
    private static final Duration QUIET = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    private final List<ProcessCluster> launches = new ArrayList<>();
    private final List<AgentProcess> agents = new ArrayList<>();

    @AfterEach
    void endAll() {
        agents.forEach(AgentProcess::end);
        launches.forEach(ProcessCluster::end);
    }

    @ParameterizedTest
    @CsvSource({"a54b91c6, 3, 2", "a54b91c6, 5, 3", "fcad2efe, 3, 3", "fcad2efe, 5, 5"})
    void aDirectRollStopsNoCommandAndServesOnlyOnceItMay(String commit, int nodes, int needed) throws Exception {
        ProcessCluster old = start(commit, nodes);
        int level = formatLevel(old);
        ProcessCluster today = launch(ProcessCluster.open(directory.resolve("cluster")));

        for (String nodeId : old.nodeIds()) {
            replace(old, today, nodeId);
            NodeApi node = today.api(nodeId);
            int upgraded = today.runningNodeIds().size();
            if (upgraded < needed) {
                await().atMost(Nodes.TIMEOUT)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(node.get(KEY).text())
                                .contains("delete all pods")
                                .contains(old.runningNodeIds()));
                assertThat(node.get("/q/health/ready").status()).isEqualTo(503);
                assertHandsTheLeadershipBack(old, node, nodeId);
                assertThat(formatLevel(old)).isEqualTo(level);
            } else {
                assertServes(today);
                await().atMost(Nodes.TIMEOUT)
                        .untilAsserted(() -> assertThat(node.get("/v1/raft")
                                        .json()
                                        .path("warnings")
                                        .toString()
                                        .contains("0.5.0 or earlier"))
                                .isEqualTo(upgraded < nodes));
            }
            assertCommandNeverStopped();
        }
    }

    @Test
    void theWayThroughTheLastReleaseHasNoPause() throws Exception {
        ProcessCluster old = start("a54b91c6", 3);
        ProcessCluster last =
                launch(ProcessCluster.openAsRelease(BuildHome.ofRelease("bbe56507"), directory.resolve("cluster")));
        ProcessCluster today = launch(ProcessCluster.open(directory.resolve("cluster")));

        for (List<ProcessCluster> step : List.of(List.of(old, last), List.of(last, today))) {
            for (String nodeId : old.nodeIds()) {
                replace(step.getFirst(), step.getLast(), nodeId);
                assertServes(step.getLast());
            }
        }

        assertCommandNeverStopped();
    }

    @Test
    void afterOneStopOfAllNodesTheClusterServesItsData() throws Exception {
        ProcessCluster old = start("a54b91c6", 3);
        for (String nodeId : old.nodeIds()) {
            old.terminate(nodeId);
            old.exitStatus(nodeId);
        }

        assertServes(launch(ProcessCluster.open(directory.resolve("cluster"))).startAll());
    }

    /** Starts a cluster with one key, and with a leader whose command notes each of its starts. */
    private ProcessCluster start(String commit, int nodes) throws Exception {
        Path home = BuildHome.ofRelease(commit);
        ProcessCluster old = launch(ProcessCluster.ofRelease(home, directory.resolve("cluster"), nodes))
                .startAll();
        assertThat(old.apis().getFirst().putText(KEY, "before").status()).isEqualTo(201);
        String command = "echo >>'" + directory.resolve("starts") + "'; exec sleep 3600";
        agents.add(AgentProcess.ofBuild(
                home, directory, old.urls(), "work", "a", "--while-leader", "--", "sh", "-c", command));
        await().atMost(Nodes.TIMEOUT).until(() -> Files.exists(directory.resolve("starts")));
        return old;
    }

    private ProcessCluster launch(ProcessCluster cluster) {
        launches.add(cluster);
        return cluster;
    }

    private static int formatLevel(ProcessCluster cluster) {
        return await().atMost(Nodes.TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> cluster.apis()
                                .getFirst()
                                .get("/v1/nodes")
                                .json()
                                .path("formatLevel")
                                .asInt(),
                        level -> level > 0);
    }

    private static void replace(ProcessCluster from, ProcessCluster to, String nodeId) throws Exception {
        from.terminate(nodeId);
        from.exitStatus(nodeId);
        to.start(nodeId);
    }

    private static void assertServes(ProcessCluster cluster) throws Exception {
        for (NodeApi node : cluster.apis()) {
            await().atMost(Nodes.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> node.get("/q/health/ready").status() == 200);
            await().atMost(Nodes.TIMEOUT).until(() -> node.get(KEY).text().equals("before"));
        }
    }

    private static void assertHandsTheLeadershipBack(ProcessCluster old, NodeApi node, String nodeId) throws Exception {
        await("the new node is elected")
                .atMost(Nodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> {
                    old.admin(old.leader()).post("/v1/raft/leader", Map.of("nodeId", nodeId));
                    return Files.readString(old.log(nodeId))
                            .replaceFirst("(?s).*serves no clients", "")
                            .contains(nodeId + " leads");
                });
        await("an old node leads again")
                .atMost(Nodes.TIMEOUT)
                .until(() -> old.runningNodeIds()
                        .contains(node.get("/v1/raft").json().path("leader").asText()));
    }

    private void assertCommandNeverStopped() throws Exception {
        Thread.sleep(QUIET);
        assertThat(directory.resolve("starts")).content().isEqualTo("\n");
        assertThat(agents.getFirst().lastWords()).doesNotContain("stopped", "fenced");
    }
}
