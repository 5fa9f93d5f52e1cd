package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.heartbeat.RequestProof;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** While a node waits for many token reviews, it keeps the remaining ones for members. */
@ExtendWith(StartedResources.class)
class BusyTokenReviewsIT {
    private static final String GROUP = "/v1/namespaces/default/groups/g";

    /** Over three quarters of the calls that a node makes at once, but not all. */
    private static final int READERS = 56;

    @Test
    void newcomersWaitButMembersMayRepeatTheirJoins(@TempDir Path directory) throws Exception {
        Path credentials = directory.resolve("credentials");
        try (FakeApiServer server = new FakeApiServer(credentials);
                ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            NodeApi node = ProcessCluster.create(
                            directory.resolve("cluster"),
                            "-Dgm.access=kubernetes",
                            "-Dgm.kubernetes-url=" + server.url(),
                            "-Dgm.kubernetes-credentials=" + credentials)
                    .startAll(Duration.ofMinutes(3))
                    .apis()
                    .getFirst();
            server.allowAllAfter(Duration.ZERO);
            await().atMost(Nodes.TIMEOUT)
                    .until(() -> node.put(GROUP + "/policy", Group.SLOW_HEARTBEATS, "Authorization", newToken())
                                    .status()
                            == 200);
            Map<String, Object> member = Group.joiner("a", "127.0.0.1:" + FreePorts.next(), "udp");
            member.put("instance", UUID.randomUUID().toString());
            JsonNode joined = await().atMost(Nodes.TIMEOUT)
                    .until(
                            () -> node.post(
                                            GROUP + "/members",
                                            member,
                                            "Authorization",
                                            newToken(),
                                            "Idempotency-Key",
                                            "a")
                                    .json(),
                            answer -> answer.has("heartbeat"));
            server.allowAllAfter(Duration.ofSeconds(1));
            for (int i = 0; i < READERS; i++) {
                var _ = readers.submit(() -> {
                    while (!readers.isShutdown()) {
                        node.get(GROUP, "Authorization", newToken());
                    }
                    return node;
                });
            }

            awaitRefusal(node, "none");
            awaitRefusal(node, proofOf(joined, "A".repeat(43) + "="));
            String proof = proofOf(joined, joined.at("/heartbeat/key").asText());
            for (int i = 0; i < 10; i++) {
                assertThat(join(node, proof).status())
                        .as("a join that is let through to authentication")
                        .isEqualTo(401);
            }

            String membership = GROUP + "/members/a?incarnation=" + joined.get("incarnation");
            await().atMost(Nodes.TIMEOUT)
                    .until(() -> node.delete(membership, "Authorization", newToken(), "Idempotency-Key", "leave")
                                    .status()
                            == 200);
            awaitRefusal(node, proof);
        }
    }

    private static void awaitRefusal(NodeApi node, String proof) {
        await().atMost(Nodes.TIMEOUT)
                .until(() -> join(node, proof).text().contains("too many tokens are being checked"));
    }

    private static String newToken() {
        return "Bearer " + FakeApiServer.tokenOf(UUID.randomUUID().toString());
    }

    private static String proofOf(JsonNode joined, String base64) {
        HeartbeatKey key = HeartbeatKey.of(joined.at("/heartbeat/keyId").asInt(), base64);
        long incarnation = joined.get("incarnation").asLong();
        return RequestProof.of(key, "a", incarnation, "POST", GROUP + "/members", new byte[0])
                .text();
    }

    private static NodeApi.Answer join(NodeApi node, String proof) throws IOException, InterruptedException {
        return node.post(GROUP + "/members", Map.of("memberId", "a"), RequestProof.HEADER, proof);
    }
}
