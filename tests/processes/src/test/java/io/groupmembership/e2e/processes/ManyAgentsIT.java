package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** An agent costs the same in a large group as in a small one. */
@ExtendWith(StartedResources.class)
@Tag("long")
class ManyAgentsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void aStandbyFollowsTheViewNumberWithoutHearingOfThoseWhoJoin() throws Exception {
        ProcessCluster cluster = ProcessCluster.create(directory).startAll();
        Group group = new Group(cluster, "large");
        AgentProcess leader = AgentProcess.join(directory, cluster.urls(), group.name(), "leader");
        leader.incarnation();
        NodeRelay relay = NodeRelay.to(cluster.apis().getFirst().base());
        String listen = "127.0.0.1:" + FreePorts.next();
        AgentProcess standby = AgentProcess.join(directory, relay.url(), group.name(), "standby", "--listen", listen);
        standby.incarnation();
        NodeApi api = new NodeApi(URI.create("http://" + listen));

        Fleet.join(group, 2_000);

        long view = group.view().get("view").asLong();
        await().atMost(TIMEOUT)
                .until(() -> api.get("/v1/self").json().get("view").asLong() >= view);
        leader.terminate();
        await().atMost(TIMEOUT)
                .until(() -> api.get("/v1/self").json().get("leader").asBoolean());
        System.out.println("the standby has received " + relay.receivedBytes() + " bytes");
        assertThat(relay.receivedBytes()).isLessThan(20_000);
        assertThat(api.get("/v1/view").json().get("members")).hasSize(2_001);
    }

    @Test
    void theLoadToolRollsOutAgents() throws Exception {
        ProcessCluster cluster = ProcessCluster.create(directory).startAll();

        GmRun run = GmRun.of(
                directory,
                Map.of("GM_SERVER", cluster.urls()),
                "bench agents --members 100 --warm-up 0 --seconds 1 --hold 1 --json".split(" "));

        assertThat(run.status()).as("%s", run).isZero();
        JsonNode results = new ObjectMapper().readTree(run.out()).get("results");
        assertThat(results)
                .filteredOn(result -> result.get("done").asInt() == 100)
                .extracting(result -> result.get("name").asText())
                .contains("join", "roll-out", "leave");
        assertThat(cluster.apis().getFirst().get("/v1/removals").json().findValuesAsText("reason"))
                .isNotEmpty()
                .containsOnly("left");
    }
}
