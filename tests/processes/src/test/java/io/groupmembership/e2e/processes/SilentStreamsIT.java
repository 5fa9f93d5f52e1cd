package io.groupmembership.e2e.processes;

import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.http.Connector;
import io.groupmembership.cli.http.EventStreamFollower;
import io.groupmembership.client.GroupWatch;
import io.groupmembership.client.http.Request;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.client.Lease;
import io.groupmembership.testing.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Connections that stop without a reset, as when a firewall forgets them. One test, because each waits for a minute. */
@ExtendWith(StartedResources.class)
@Tag("long")
class SilentStreamsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(110);

    @TempDir
    static Path directory;

    @Test
    void everyReaderReplacesAConnectionThatHasFallenSilent() throws Exception {
        ProcessCluster cluster = ProcessCluster.create(directory).startAll();
        NodeApi node = cluster.apis().getFirst();
        Group group = new Group(cluster, "silent");
        NodeRelay toNode = NodeRelay.to(node.base());
        List<URI> nodes = List.of(URI.create(toNode.url()));
        String listen = "127.0.0.1:" + FreePorts.next();
        AgentProcess.join(directory, toNode.url(), group.name(), "a", "--listen", listen)
                .incarnation();
        URI agent = URI.create("http://" + listen);
        NodeRelay toAgent = NodeRelay.to(agent);
        List<String> ofGm = new CopyOnWriteArrayList<>();
        Thread gm = Thread.ofVirtual().start(() -> followAsGmWatch(nodes, group, ofGm));
        HttpClient usual = HttpClient.newHttpClient();
        try (GroupWatch plain = GroupWatch.ofNodes(nodes, group.namespace(), group.name());
                GroupWatch ownClient =
                        GroupWatch.ofNodes(nodes, group.namespace(), group.name(), usual, Optional::empty);
                GroupWatch ofAgent = GroupWatch.ofAgent(agent);
                Lease lease = Lease.of(URI.create(toAgent.url()))) {
            for (GroupWatch watch : List.of(plain, ownClient, ofAgent)) {
                watch.awaitView(TIMEOUT);
            }
            await().atMost(TIMEOUT).until(() -> lease.isValid() && !ofGm.isEmpty());

            toNode.silence();
            toAgent.silence();
            AgentProcess.join(directory, cluster.urls(), group.name(), "late").incarnation();

            await("the lease expires").atMost(TIMEOUT).until(() -> !lease.isValid());
            await("Lease").atMost(TIMEOUT).until(lease::isValid);
            await("GroupWatch").atMost(TIMEOUT).until(() -> hasTwoMembers(plain));
            await("the agent's /v1/watch").atMost(TIMEOUT).until(() -> hasTwoMembers(ofAgent));
            await("gm watch").atMost(TIMEOUT).until(() -> ofGm.toString().contains("\"late\""));
            await("GroupWatch with the application's client").atMost(TIMEOUT).until(() -> hasTwoMembers(ownClient));
        } finally {
            gm.interrupt();
            usual.shutdownNow();
        }
    }

    private static boolean hasTwoMembers(GroupWatch watch) {
        return watch.view().orElseThrow().members().size() == 2;
    }

    private static void followAsGmWatch(List<URI> nodes, Group group, List<String> events) {
        try {
            new EventStreamFollower(Connector.PLAIN, nodes, TIMEOUT, TIMEOUT, "", _ -> {})
                    .follow(Request.get(group.path() + "?watch=true"), event -> events.add(event.data()));
        } catch (InterruptedException e) {
            // the test has ended
        }
    }
}
