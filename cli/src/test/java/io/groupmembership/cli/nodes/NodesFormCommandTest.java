package io.groupmembership.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.show.Json;
import io.groupmembership.protocol.api.RaftState;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class NodesFormCommandTest {
    private static final RaftState.Peer SELF =
            new RaftState.Peer("node-1.some-volume", "127.0.0.1:7710", "127.0.0.1:7720", "127.0.0.1:7750");

    /** One that leads as soon as it is formed. */
    private static CannedServer node(String clusterId, String role) {
        return node(clusterId, role, 1);
    }

    /** @param firstAnswered the number of the first request that gets an answer, counted from 1 */
    private static CannedServer node(String clusterId, String role, int firstAnswered) {
        AtomicBoolean formed = new AtomicBoolean();
        AtomicInteger requests = new AtomicInteger();
        return new CannedServer(exchange -> {
            requests.incrementAndGet();
            await().until(() -> requests.get() >= firstAnswered);
            if (exchange.getRequestMethod().equals("POST")) {
                formed.set(true);
            }
            RaftState state =
                    RaftState.withoutServer(clusterId, null, 0, "node-1", SELF, formed.get() ? "leader" : role);
            CannedServer.send(exchange, 200, "application/json", new String(Json.write(state), StandardCharsets.UTF_8));
        });
    }

    private static GmRun form(CannedServer node, String nodeId) {
        return GmRun.of("", "nodes", "form", nodeId, "--at", node.address(), "--name", "shop");
    }

    @Test
    void aNodeThatWaitsBecomesTheFirstOfANewCluster() {
        try (CannedServer node = node("", Observation.UNFORMED)) {
            GmRun run = form(node, "node-1");

            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(run.out()).startsWith("node-1 is the first node of cluster shop (");
            CannedServer.Seen asked = node.seen().get(1);
            assertThat(asked.uri()).isEqualTo("/v1/raft/form");
            assertThat(asked.body())
                    .contains("\"peerId\":\"node-1.some-volume\"", "\"clusterName\":\"shop\"", "\"founder\":true")
                    .containsPattern("\"secrets\":.*n2 [A-Za-z0-9+/]{43}=");
        }
    }

    @Test
    void aNodeThatIsStillStartingIsFormedOnceItAnswers() {
        try (CannedServer node = node("", Observation.UNFORMED, 2)) {
            GmRun run = form(node, "node-1");

            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(run.err().lines()).containsExactly("waiting up to 30s for a node to answer at " + node.url());
            assertThat(run.out()).startsWith("node-1 is the first node of cluster shop (");
        }
    }

    @Test
    void aServerThatIsNotAnAdminPortIsRefusedAtOnce() {
        try (CannedServer other = CannedServer.problem(404, "no such path")) {
            GmRun run = form(other, "node-1");

            assertThat(run.exitCode()).isNotZero();
            assertThat(run.err()).doesNotContain("waiting");
            assertThat(other.seen()).hasSize(1);
        }
    }

    @Test
    void jsonHasTheIdOfTheNewCluster() {
        try (CannedServer node = node("", Observation.UNFORMED)) {
            GmRun run = GmRun.of("", "nodes", "form", "node-1", "--at", node.address(), "-o", "json");

            NodesFormCommand.Formed formed =
                    Json.read(run.out().getBytes(StandardCharsets.UTF_8), NodesFormCommand.Formed.class);
            assertThat(node.seen().get(1).body()).contains("\"clusterId\":\"" + formed.clusterId() + "\"");
        }
    }

    @Test
    void aNodeThatIsAnotherOrHasAClusterIsLeftAlone() {
        try (CannedServer waiting = node("", Observation.UNFORMED);
                CannedServer formed = node("some-cluster", "follower")) {
            GmRun other = form(waiting, "node-2");
            GmRun again = form(formed, "node-1");

            assertThat(other.exitCode()).isEqualTo(ExitCode.CONFLICT);
            assertThat(other.err()).contains("is node-1, not node-2");
            assertThat(again.exitCode()).isEqualTo(ExitCode.CONFLICT);
            assertThat(again.err()).contains("node-1 already belongs to cluster some-cluster");
            assertThat(waiting.seen()).hasSize(1);
            assertThat(formed.seen()).hasSize(1);
        }
    }
}
