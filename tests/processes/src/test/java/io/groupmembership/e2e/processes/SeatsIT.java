package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Real agents with short leases, on nodes that each name a machine of their own. */
@Tag("long")
@ExtendWith(StartedResources.class)
class SeatsIT {
    /** It leaves 2.4 s for a takeover that needs over 4 s here, and is long enough for two busy cores. */
    private static final Map<String, Integer> TOO_SHORT_FOR_ONE = Map.of("intervalMillis", 600, "misses", 6);

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    private final List<AgentProcess> agents = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(directory, "-Dgm.node-timeout=4s", "-Dgm.machine=${gm.node-id}")
                .startAll();
    }

    @AfterEach
    void endAgents() {
        agents.forEach(AgentProcess::end);
    }

    private AgentProcess join(Group group, String id, String machine) throws IOException {
        AgentProcess agent =
                AgentProcess.join(directory, Map.of("GM_MACHINE", machine), cluster.urls(), group.name(), id);
        agents.add(agent);
        agent.incarnation();
        return agent;
    }

    @Test
    void aFrozenLeaderIsRemovedByTwoSeatsAndIsFencedWhenItGoesOn() throws Exception {
        Group group = new Group(cluster, "frozen").withPolicy(Map.of("intervalMillis", 250, "misses", 6));
        AgentProcess leader = join(group, "a", "x");
        AgentProcess next = join(group, "b", "y");
        long incarnation = leader.incarnation();

        leader.signal(Signal.STOP);
        next.awaitOutput("\nleading ");
        leader.signal(Signal.CONT);

        JsonNode removal = group.awaitRemoval("a");
        assertThat(removal.path("reason").asText()).isEqualTo("crashed");
        assertThat(removal.path("probes")
                        .valueStream()
                        .filter(probe -> probe.path("result").asText().startsWith("no answer to 4 pings"))
                        .map(probe -> probe.path("by").asText())
                        .distinct())
                .hasSizeGreaterThanOrEqualTo(2);
        leader.incarnationAfter(incarnation);
        assertThat(leader.states()).containsSubsequence("member", "fenced", "removed", "member");
    }

    @Test
    void neitherANewPolicyNorTheDeathOfAnyNodeFencesAMember() throws Exception {
        Group group = new Group(cluster, "steady").withPolicy(Group.SLOW_HEARTBEATS);
        AgentProcess before = join(group, "a", "x");
        group.withPolicy(TOO_SHORT_FOR_ONE);
        AgentProcess after = join(group, "b", "y");
        long view = group.view().path("view").asLong();

        for (String victim : List.of(cluster.leader(), cluster.followers().getFirst())) {
            cluster.kill(victim);
            awaitSeats(victim, 0);
            // the leader updates this list at its next turn
            await("the seats move")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> settlingNodes().contains(victim));
            cluster.restart(victim);
            awaitSeats(victim, 2);
            await("the seats settle")
                    .atMost(Nodes.TIMEOUT)
                    .until(() -> settlingNodes().isEmpty());
        }
        group.withPolicy(Group.SLOW_HEARTBEATS);
        await().during(Duration.ofSeconds(4))
                .atMost(Nodes.TIMEOUT)
                .until(() -> group.view().path("view").asLong() == view);

        assertThat(before.states()).doesNotContain("fenced");
        assertThat(after.states()).doesNotContain("fenced");
    }

    private static String settlingNodes() throws Exception {
        JsonNode nodes = cluster.api(cluster.leader()).get("/v1/raft").json().path("settlingNodes");
        return nodes.isArray() ? nodes.toString() : "";
    }

    private static void awaitSeats(String nodeId, int members) {
        await(nodeId + " monitors " + members)
                .atMost(Nodes.TIMEOUT)
                .ignoreExceptions()
                .until(() -> cluster.apis()
                                .getFirst()
                                .get("/v1/nodes/" + nodeId + "/members")
                                .json()
                                .required("members")
                                .valueStream()
                                .filter(member -> member.path("group").asText().equals("steady"))
                                .count()
                        == members);
    }

    @Test
    void aMemberLeavesTheMonitorOnItsOwnMachine() throws Exception {
        Group group = new Group(cluster, "apart").withPolicy(Group.SLOW_HEARTBEATS);
        AgentProcess first = join(group, "a", "x");
        String monitor = group.view().at("/members/0/monitor").asText();
        first.terminate();
        first.exitStatus();

        // the same name gets the same monitor
        join(group, "a", monitor).awaitOutput("monitor " + monitor);

        group.awaitView(
                "another monitor",
                view -> !view.at("/members/0/monitor").asText().equals(monitor));
    }
}
