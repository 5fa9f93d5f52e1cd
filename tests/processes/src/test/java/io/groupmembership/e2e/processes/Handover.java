package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * A group whose leader has an agent, and a standby. Its lease outlasts the test, so the lead moves only if the leader's
 * application says that it has stopped.
 *
 * @param agent the URL of the leader's agent
 * @param token the leader's fencing token
 */
record Handover(NodeApi node, Group group, String agent, long token) {
    static Handover prepare(ProcessCluster cluster, Path directory, String name)
            throws IOException, InterruptedException {
        Group group = new Group(cluster, name).withPolicy(Group.SLOW_HEARTBEATS);
        String listen = "127.0.0.1:" + FreePorts.next();
        long token = AgentProcess.join(directory, cluster.urls(), name, "leader", "--listen", listen, "--pass-through")
                .incarnation();
        NodeApi node = cluster.apis().getFirst();
        AgentProcess.join(directory, cluster.urls(), name, "standby").incarnation();
        return new Handover(node, group, "http://" + listen, token);
    }

    void drainLeader() throws IOException, InterruptedException {
        assertThat(node.post(group.member("leader"), Map.of("drained", true)).status())
                .isEqualTo(200);
    }

    void assertLeadStays() {
        await("the lead stays")
                .during(Duration.ofSeconds(1))
                .atMost(Duration.ofSeconds(10))
                .until(() -> !hasMoved());
    }

    void awaitNextLeader() {
        await("the standby leads").atMost(ProcessCluster.TIMEOUT).until(this::hasMoved);
    }

    private boolean hasMoved() throws IOException, InterruptedException {
        return node.get(group.path()).json().path("leader").asText().equals("standby");
    }
}
