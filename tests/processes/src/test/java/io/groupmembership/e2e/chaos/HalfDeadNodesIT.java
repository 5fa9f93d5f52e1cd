package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.AgentProcess;
import io.groupmembership.e2e.processes.BuildHome;
import io.groupmembership.e2e.processes.Chromium;
import io.groupmembership.e2e.processes.GmRun;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults that leave every process alive. Each lasts until its test ends, so the cluster must work through it. */
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs({"root", "ip", "iptables", "cc", "chromium"})
class HalfDeadNodesIT {
    private static final String KEY = "/v1/namespaces/default/kv/half-dead";

    /** Longer than a lease of the default policy. */
    private static final Duration PAST_A_LEASE = Duration.ofSeconds(17);

    @TempDir
    static Path directory;

    private static ChaosCluster rig;

    @BeforeAll
    static void start() throws Exception {
        rig = ChaosCluster.start(directory);
    }

    @AfterEach
    void heal() throws Exception {
        rig.repairAll();
    }

    @Test
    void aLeaderWhoseDiskHangsGivesWayAndSaysWhyAndNobodyIsFenced() throws Exception {
        List<AgentProcess> agents = agents("hanging", 4);
        ChaosNode stalled = leader();
        List<ChaosNode> others = others(stalled);

        long beginNanos = System.nanoTime();
        rig.hangDisk(stalled);
        write(others.getFirst(), new byte[1]);
        System.out.println("writes went on after "
                + Duration.ofNanos(System.nanoTime() - beginNanos).toMillis() + " ms");

        await().atMost(Nodes.TIMEOUT)
                .until(() -> stalled.api().get("/q/health/ready").text(), text -> text.contains("stalled"));
        assertThat(stalled.api().get("/q/health/ready").status()).isEqualTo(503);
        assertThat(stalled.api().get("/q/metrics").text())
                .containsPattern("gm_node_stalled_seconds\\{part=\"disk\"} [1-9]");
        GmRun check = GmRun.of(directory, Map.of(), "check", "--server", servers());
        System.out.println(check.out());
        assertThat(check.status()).isEqualTo(1);
        assertThat(check.out()).contains(stalled.nodeId + " makes no progress", "its disk has not finished a write");
        Chromium page = Chromium.start(directory);
        page.open(stalled.api().base());
        await().atMost(Nodes.TIMEOUT)
                .until(
                        () -> page.evaluate("document.body?.textContent ?? ''"),
                        text -> text.contains("its disk has not finished a write"));
        page.end();

        await().atMost(Nodes.TIMEOUT).until(() -> System.nanoTime() - beginNanos > PAST_A_LEASE.toNanos());
        for (AgentProcess agent : agents) {
            assertThat(agent.linesWith("fenced", "removed")).isEmpty();
            agent.terminate();
        }
    }

    @Test
    void disksThatAreSlowOnAllNodesCauseNoElection() throws Exception {
        ChaosNode leader = leader();
        long term = RaftStates.awaitAgreement(rig.usual()).term();

        for (ChaosNode node : others(leader)) {
            rig.slowDisk(node, Duration.ofMillis(2_500));
        }
        rig.slowDisk(leader, Duration.ofMillis(2_500));
        long before = leader.raft().path("commitIndex").asLong();

        await().atMost(Nodes.TIMEOUT)
                .until(() -> leader.raft().path("commitIndex").asLong() > before + 5);
        assertThat(RaftStates.of(rig.usual()).terms()).containsExactly(term);
    }

    /** The values fill the dead connection, so that the leader's appender waits for it. */
    @Test
    void connectionsThatDieSilentlyUnderLoadAreReplaced() throws Exception {
        ChaosNode leader = leader();
        ChaosNode follower = others(leader).getFirst();

        for (LinkFaults.Connection connection : rig.links.connections(follower.place)) {
            rig.links.silence(connection);
        }
        for (int i = 0; i < 8; i++) {
            write(leader, new byte[500_000]);
        }

        awaitCatchUp(follower);
        write(follower, new byte[1]);
    }

    /** Heartbeats have a connection of their own, so the follower still answers. */
    @Test
    void theConnectionForEntriesMayDieAlone() throws Exception {
        ChaosNode leader = leader();
        ChaosNode follower = others(leader).getFirst();
        for (int i = 0; i < 4; i++) {
            write(leader, new byte[500_000]);
        }
        awaitCatchUp(follower);

        rig.links.silence(rig.links.connections(leader.place).stream()
                .filter(connection -> connection.otherPlace() == follower.place)
                .max(Comparator.comparingLong(LinkFaults.Connection::sentBytes))
                .orElseThrow());
        write(leader, new byte[1]);

        awaitCatchUp(follower);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everythingWorksWithARoundTripOf150Milliseconds(boolean leads) throws Exception {
        ChaosNode far = leads ? leader() : others(leader()).getFirst();
        rig.links.moveAway(far.place, Duration.ofMillis(150));
        Group group = new Group(rig, "far-" + leads);
        List<AgentProcess> agents = agents(group.name(), 2);
        String first = group.view().path("leader").asText();

        for (ChaosNode node : rig.usual()) {
            write(node, new byte[1]);
            assertThat(node.api().get(KEY).status()).isEqualTo(200);
            await().atMost(Nodes.TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> node.api()
                                    .post(group.member(first), Map.of("drained", true))
                                    .status()
                            == 200);
        }

        group.awaitView("another leader", view -> !view.path("leader").asText().equals(first));
        JsonNode nodes = far.api().get("/v1/nodes").json();
        assertThat(nodes.findValuesAsText("knownFormatLevel"))
                .hasSize(ChaosCluster.NODES)
                .doesNotContain("null");
        assertThat(rig.bringIn(
                        List.of(rig.node(1), rig.node(2), rig.node(3), rig.node(4)), ChaosCluster.REPAIR_TIMEOUT))
                .isEmpty();
        for (AgentProcess agent : agents) {
            assertThat(agent.linesWith("fenced", "removed")).isEmpty();
            agent.terminate();
        }
    }

    private static ChaosNode leader() {
        String leader = RaftStates.awaitAgreement(rig.usual()).leader();
        return rig.usual().stream()
                .filter(node -> node.nodeId.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private static List<ChaosNode> others(ChaosNode node) {
        return rig.usual().stream().filter(other -> other != node).toList();
    }

    private static String servers() {
        return rig.usual().stream().map(node -> node.api().base().toString()).collect(Collectors.joining(","));
    }

    private static List<AgentProcess> agents(String group, int count) throws IOException {
        List<AgentProcess> agents = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            agents.add(AgentProcess.ofBuild(BuildHome.PATH, directory, servers(), group, "m" + i));
        }
        agents.forEach(AgentProcess::incarnation);
        return agents;
    }

    private static void write(ChaosNode node, byte[] value) {
        NodeApi api = node.api();
        await("a write at " + node.nodeId)
                .atMost(Nodes.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> api.putBytes(KEY, value).status() < 300);
    }

    private static void awaitCatchUp(ChaosNode follower) throws IOException, InterruptedException {
        long committed = rig.leader().orElseThrow().raft().path("commitIndex").asLong();
        long beginNanos = System.nanoTime();
        await().atMost(Nodes.TIMEOUT)
                .until(() -> follower.raft().path("appliedIndex").asLong() >= committed);
        System.out.println("caught up after "
                + Duration.ofNanos(System.nanoTime() - beginNanos).toMillis() + " ms");
    }
}
