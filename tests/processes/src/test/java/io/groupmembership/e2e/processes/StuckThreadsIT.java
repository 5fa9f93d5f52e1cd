package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.WatchStream;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A debugger holds one thread of a node, while the rest of its process goes on. */
@ExtendWith(StartedResources.class)
@Tag("long")
class StuckThreadsIT {
    private static final String MONITOR = "io.groupmembership.node.monitor.HeartbeatDetector";
    private static final String STATE = "io.groupmembership.membership.state.MembershipState";
    private static final String READY = "/q/health/ready";
    private static final String GROUP = "stuck";

    /** Longer than a lease of the default policy. */
    private static final Duration PAST_A_LEASE = Duration.ofSeconds(17);

    @TempDir
    Path directory;

    private final List<AgentProcess> agents = new ArrayList<>();
    private ProcessCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = ProcessCluster.debugged(directory).startAll();
    }

    @AfterEach
    void end() {
        agents.forEach(AgentProcess::end);
        cluster.end();
    }

    /** The state machine is held with the lock of the state. */
    @ParameterizedTest
    @CsvSource({
        "monitor, " + MONITOR + ", pass",
        "leader-loop, io.groupmembership.node.detection.LeaderLoop, runOnce",
        "state-machine, " + STATE + ", apply"
    })
    void aLeaderWithAStuckThreadGivesWayAndIsNotElectedAndNobodyIsFenced(String part, String className, String method)
            throws Exception {
        String stuck = cluster.leader();
        joinUntilOneIsMonitoredBy(stuck);
        // the agents' starts may have caused an election
        gm("nodes", "transfer", stuck, "--admin", admin(stuck));
        assertThat(cluster.leader()).isEqualTo(stuck);
        NodeApi other = cluster.api(cluster.otherThan(stuck));

        try (Debugger debugger = new Debugger(cluster.pid(stuck))) {
            debugger.holdAt(className, method);
            long beginNanos = System.nanoTime();

            await("another leader")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> !List.of("", stuck).contains(leaderAt(other)));
            write(other);
            System.out.println("with a stuck " + part + ", another leader wrote after "
                    + since(beginNanos).toMillis() + " ms");

            await("the stall").atMost(Nodes.TIMEOUT).until(() -> stallOf(stuck).equals(part));
            NodeApi.Answer ready = cluster.api(stuck).get(READY);
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.text()).contains("stalled");
            await("it knows the leader")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> cluster.api(stuck)
                            .get(READY)
                            .json()
                            .findValue("caughtUp")
                            .asBoolean());

            GmRun transfer = gm("nodes", "transfer", stuck, "--admin", admin(cluster.leader()), "--timeout", "2s");
            assertThat(transfer.status()).as("%s", transfer).isNotZero();
            write(other);

            await().atMost(Nodes.TIMEOUT).until(() -> since(beginNanos).compareTo(PAST_A_LEASE) > 0);
            assertThat(cluster.leader()).isNotEqualTo(stuck);
        }

        await("it is ready again").atMost(Nodes.TIMEOUT).until(() -> cluster.isReady(stuck));
        for (AgentProcess agent : agents) {
            assertThat(agent.linesWith("fenced", "removed")).isEmpty();
        }
    }

    @Test
    void writesGoOnIfTheMonitorsOfAllNodesAreStuck() throws Exception {
        try (Debugger first = new Debugger(cluster.pid("node-1"));
                Debugger second = new Debugger(cluster.pid("node-2"));
                Debugger third = new Debugger(cluster.pid("node-3"))) {
            List.of(first, second, third).forEach(debugger -> debugger.holdAt(MONITOR, "pass"));
            for (String nodeId : cluster.nodeIds()) {
                await("the stall")
                        .atMost(Nodes.TIMEOUT)
                        .until(() -> stallOf(nodeId).equals("monitor"));
            }

            write(cluster.api("node-1"));
        }
    }

    @Test
    void aNodeWithAStuckStateMachineEndsAfterSigterm() throws Exception {
        String stuck = cluster.otherThan(cluster.leader());
        try (Debugger debugger = new Debugger(cluster.pid(stuck))) {
            debugger.holdAt(STATE, "apply");
            write(cluster.api(cluster.leader()));
            await("the stall").atMost(Nodes.TIMEOUT).until(() -> stallOf(stuck).equals("state-machine"));

            cluster.terminate(stuck);

            assertThat(cluster.exitStatus(stuck)).isEqualTo(5);
            assertThat(cluster.lastWord(stuck)).contains("did not stop within 25 s");
        }
    }

    @Test
    void streamsOutlastASlowElectionAndLapsedLeasesAreCounted() throws Exception {
        List<String> followers = cluster.followers();
        joinUntilOneIsMonitoredBy(followers.getFirst());
        // each has been a candidate then, so its debugger finds the class
        for (String nodeId : List.of(
                followers.getFirst(), followers.getLast(), cluster.otherThan(followers.toArray(String[]::new)))) {
            gm("nodes", "transfer", nodeId, "--admin", admin(cluster.leader()));
        }
        NodeApi node = cluster.api(followers.getFirst());
        Group group = new Group(cluster, GROUP);
        WatchStream watch = WatchStream.open(node, group.path(), "");
        assertThat(node.get("/q/metrics").text()).contains("gm_leases_lapsed_total 0.0", "gm_node_lease_held 1.0");

        try (Debugger first = new Debugger(cluster.pid(followers.getFirst()));
                Debugger second = new Debugger(cluster.pid(followers.getLast()))) {
            List.of(first, second)
                    .forEach(one -> one.holdAt("org.apache.ratis.server.impl.LeaderElection", "submitRequests"));
            cluster.kill(cluster.leader());
            await().atMost(Nodes.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(node.get("/q/metrics").text())
                            .containsPattern("gm_leases_lapsed_total [1-9]")
                            .contains("gm_node_lease_held 0.0"));
        }

        write(node);
        long view = node.post(group.members(), Group.joiner("late", "127.0.0.1:1", "tcp"))
                .json()
                .get("view")
                .asLong();
        watch.awaitEvent("the join after the election", event -> event.view() == view);
    }

    @Test
    void theHealthPortFailsWhileAnEventLoopIsStuck() throws Exception {
        int port = FreePorts.next();
        NodeApi health = new NodeApi(URI.create("http://127.0.0.1:" + port));
        cluster.kill("node-1");
        cluster.start("node-1", "-Dgm.health-port=" + port);
        await().atMost(Nodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> health.get(READY).status() == 200);

        try (Debugger debugger = new Debugger(cluster.pid("node-1"))) {
            debugger.holdAt("io.groupmembership.node.http.RequestGate", "admit");
            var _ = cluster.api("node-1").getLater("/v1/groups");
            await().atMost(Nodes.TIMEOUT)
                    .until(() -> health.get("/q/health/live").status() == 503);
        }

        await().atMost(Nodes.TIMEOUT).until(() -> health.get("/q/health/live").status() == 200);
    }

    private void joinUntilOneIsMonitoredBy(String nodeId) throws IOException, InterruptedException {
        NodeApi node = cluster.apis().getFirst();
        await("all nodes are live")
                .atMost(Nodes.TIMEOUT)
                .until(() ->
                        node.get("/v1/nodes").json().findValuesAsText("live").equals(List.of("true", "true", "true")));
        Group group = new Group(cluster, GROUP);
        while (agents.size() < 3 || !group.view().findValuesAsText("monitor").contains(nodeId)) {
            assertThat(agents).hasSizeLessThan(30);
            agents.add(AgentProcess.join(directory, cluster.urls(), GROUP, "m" + agents.size()));
            agents.getLast().incarnation();
        }
    }

    private GmRun gm(String... arguments) throws IOException, InterruptedException {
        return GmRun.of(directory, Map.of(), arguments);
    }

    private String admin(String nodeId) {
        return "127.0.0.1:" + cluster.place(nodeId).adminPort();
    }

    private static String leaderAt(NodeApi node) throws IOException, InterruptedException {
        return raft(node).path("leader").asText("");
    }

    private String stallOf(String nodeId) throws IOException, InterruptedException {
        return raft(cluster.api(nodeId)).at("/stall/part").asText();
    }

    private static JsonNode raft(NodeApi node) throws IOException, InterruptedException {
        return node.get("/v1/raft").json();
    }

    private static void write(NodeApi node) {
        await("a write")
                .atMost(Nodes.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() ->
                        node.putText("/v1/namespaces/default/kv/stuck", "v").status() < 300);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
