package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.Nodes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/** Members with nearly the largest metadata, which fill a cluster's memory with few heartbeats. */
final class LargeMembers {
    static final String GROUP = "/v1/namespaces/default/groups/ballast";
    static final Duration LEASE = Duration.ofSeconds(90);

    private static final int BATCH = 200;
    private static final Map<String, String> METADATA = Map.of("notes", "n".repeat(4_000));

    private final NodeApi node;
    private final String address;
    private int members;

    /** @param address accepts the connections of the monitors */
    LargeMembers(NodeApi node, String address) throws IOException, InterruptedException {
        this.node = node;
        this.address = address;
        Map<String, Long> policy = Map.of("intervalMillis", LEASE.toMillis() / 3, "misses", 3L);
        assertThat(node.put(GROUP + "/policy", policy).status()).isEqualTo(200);
    }

    /** Joins members until there are so many, or until the cluster refuses; returns the last answer. */
    Answer joinUpTo(int max) {
        Answer answer;
        do {
            answer = joinBatch();
            members += answer.status() == 200 ? BATCH : 0;
        } while (answer.status() == 200 && members < max);
        return answer;
    }

    private Answer joinBatch() {
        List<Map<String, Object>> joiners = IntStream.range(members, members + BATCH)
                .mapToObj(number -> Group.joiner("m-" + number, address, "tcp"))
                .toList();
        joiners.forEach(joiner -> joiner.put("metadata", METADATA));
        String key = UUID.randomUUID().toString();
        return await().atMost(Nodes.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> node.post(GROUP + "/members:batch", Map.of("members", joiners), "Idempotency-Key", key),
                        answer -> answer.status() != 503 && answer.status() != 429);
    }

    int members() {
        return members;
    }

    /** A limit as a node last measured it, with {@code used} and {@code max}. */
    static JsonNode limit(NodeApi node, String name) throws IOException, InterruptedException {
        return node.get("/v1/raft")
                .json()
                .required("limits")
                .valueStream()
                .filter(limit -> limit.path("name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
