package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.StartedResources;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What an agent's member keeps if it is removed, and joins again. */
@ExtendWith(StartedResources.class)
class RejoinIT {
    @Test
    void metadataThatWasChangedInPlaceSurvives(@TempDir Path directory) throws Exception {
        ProcessCluster cluster = ProcessCluster.ofOneNode(directory).startAll();
        Group group = new Group(cluster, "db").withPolicy(Group.QUICK);
        AgentProcess agent = AgentProcess.join(
                directory, cluster.urls(), "db", "a", "--metadata", "role=primary", "--priority", "10");
        long first = agent.incarnation();
        Map<String, String> changed = Map.of("role", "replica", "groupmembership.io/priority", "-5");

        // the agent can't hear of the change before its removal
        agent.signal(Signal.STOP);
        assertThat(cluster.apis()
                        .getFirst()
                        .post(group.member("a"), Map.of("metadata", changed))
                        .status())
                .isEqualTo(200);
        group.awaitRemoval("a");
        agent.signal(Signal.CONT);
        agent.incarnationAfter(first);

        assertThat(group.view().at("/members/0/metadata").toString())
                .isEqualTo("{\"groupmembership.io/priority\":\"-5\",\"role\":\"replica\"}");
    }
}
