package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.Started;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Up to 65,536 shards on 10,000 members, which answer heartbeats but follow no stream. Prints the times. */
@ExtendWith(Started.class)
class ShardsSoak {
    private static final int MEMBERS = 10_000;
    private static final int ROUNDS = 5;

    @TempDir
    static Path directory;

    private static Group group;
    private static NodeApi node;
    private static Fleet fleet;

    @BeforeAll
    static void start() throws Exception {
        ProcessCluster cluster = ProcessCluster.create(directory, "-Xmx512m").startAll();
        node = cluster.apis().getFirst();
        group = new Group(cluster, "large");
        fleet = Fleet.join(group, MEMBERS);
    }

    @Test
    void allShardsGetOwnersAndThenNothingIsWritten() throws Exception {
        for (int count : List.of(6_554, 65_536)) {
            List<Long> millis = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                releaseAll();
                long begunNanos = System.nanoTime();
                node.put(group.path() + "/shards", Map.of("count", count));
                awaitSummary(table -> table.path("owned").asInt() == count);
                millis.add(Duration.ofNanos(System.nanoTime() - begunNanos).toMillis());
            }
            System.out.println(count + " shards are owned after "
                    + millis.stream().sorted().toList() + " ms");
        }
        assertThat(summary().path("most").asInt() - summary().path("least").asInt())
                .isOne();

        long token = nextIncarnation("probe-1");
        Thread.sleep(Duration.ofSeconds(20));
        assertThat(nextIncarnation("probe-2")).as("each move takes a number").isEqualTo(token + 1);

        fleet.killFirst(1_000);
        awaitSummary(table -> table.path("takers").asInt() < MEMBERS);
        long removedNanos = System.nanoTime();
        awaitSummary(table -> table.path("takers").asInt() == MEMBERS - 1_000
                && table.path("owned").asInt() == 65_536);
        System.out.println("the shards of 1,000 crashed members are owned "
                + Duration.ofNanos(System.nanoTime() - removedNanos).toMillis() + " ms after their removal");
    }

    private long nextIncarnation(String memberId) throws Exception {
        Group probes = new Group(group.nodes(), "probes");
        return node.post(probes.members(), Group.joiner(memberId, "127.0.0.1:9", "tcp"))
                .json()
                .required("incarnation")
                .asLong();
    }

    private JsonNode summary() throws IOException, InterruptedException {
        return node.get(group.path() + "/shards?summary=true").json();
    }

    private void awaitSummary(Predicate<JsonNode> wanted) {
        await().atMost(Nodes.LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(this::summary, wanted);
    }

    /** One move has granted all shards, so they have the token before the next incarnation. */
    private void releaseAll() throws Exception {
        long token = nextIncarnation(UUID.randomUUID().toString()) - 1;
        node.put(group.path() + "/shards", Map.of("count", 0));
        Map<String, List<Object>> grants = new HashMap<>();
        for (JsonNode owner : node.get(group.path() + "/shards").json().path("owners")) {
            grants.put(
                    owner.path("memberId").asText(),
                    owner.path("shards")
                            .valueStream()
                            .<Object>map(shard -> Map.of("shard", shard.asInt(), "token", token))
                            .toList());
        }
        report(id -> grants.getOrDefault(id, List.of()));
        awaitSummary(table -> table.path("count").asInt() == 0);
    }

    private void report(Function<String, List<Object>> released) throws Exception {
        List<Callable<Integer>> reports = new ArrayList<>();
        fleet.living()
                .forEach((id, incarnation) -> reports.add(() -> node.post(
                                group.member(id) + "/shards?incarnation=" + incarnation,
                                Map.of("capacity", 65_536, "released", released.apply(id)))
                        .status()));
        try (ExecutorService threads = Executors.newFixedThreadPool(64)) {
            for (Future<Integer> status : threads.invokeAll(reports)) {
                assertThat(status.get()).isEqualTo(204);
            }
        }
    }
}
