package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.StartedResources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A list of servers that has the nodes of two clusters, each of which would name a leader. */
@ExtendWith(StartedResources.class)
class TwoClustersIT {
    @Test
    void theCheckFailsAndAnAgentWaitsUntilOneClusterIsGone(@TempDir Path directory) throws Exception {
        ProcessCluster one = ProcessCluster.ofOneNode(Files.createDirectory(directory.resolve("one")))
                .startAll();
        ProcessCluster two = ProcessCluster.ofOneNode(Files.createDirectory(directory.resolve("two")))
                .startAll();
        String servers = one.urls() + "," + two.urls();

        GmRun check = GmRun.of(directory, Map.of("GM_SERVER", servers), "check");
        assertThat(check.status()).isEqualTo(1);
        assertThat(check.out()).contains("the servers belong to 2 different clusters", one.urls() + "; " + two.urls());

        AgentProcess agent = AgentProcess.join(directory, servers, "jobs", "a");
        agent.awaitOutput("not joining yet", "belong to different clusters");
        assertThat(agent.lastIncarnation()).isZero();

        // a node that hangs can't be identified
        two.pause("node-1");
        agent.incarnation();
        assertThat(Group.incarnations(new Group(one, "jobs").view())).containsOnlyKeys("a");
    }
}
