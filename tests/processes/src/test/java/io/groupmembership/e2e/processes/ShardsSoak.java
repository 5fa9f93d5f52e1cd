package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Up to 65,536 shards on 10,000 members. Prints the times until the last owner has heard of its shards. */
@ExtendWith(StartedResources.class)
class ShardsSoak {
    private static final int MEMBERS = 10_000;
    private static final int SHARDS = 65_536;
    private static final int ROUNDS = 5;

    @TempDir
    static Path directory;

    private static Group group;
    private static NodeApi node;
    private static Fleet fleet;
    private static FleetShards shards;

    @BeforeAll
    static void start() throws Exception {
        ProcessCluster cluster = ProcessCluster.create(directory, "-Xmx512m").startAll();
        node = cluster.apis().getFirst();
        group = new Group(cluster, "large");
        fleet = Fleet.join(group, MEMBERS);
        shards = FleetShards.of(group, fleet);
        awaitOwners(MEMBERS, 0);
    }

    @Test
    void allShardsGetOwnersAndThenNothingIsWritten() throws Exception {
        long view = group.view().required("view").asLong();
        for (int count : List.of(SHARDS / 10, SHARDS)) {
            List<Long> millis = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                setCount(0);
                await().atMost(Nodes.TIMEOUT)
                        .until(() -> summary().path("count").asInt() == 0);
                awaitRest();
                Instant begun = Instant.now();
                setCount(count);
                millis.add(millisUntilOwned(begun, MEMBERS, count));
            }
            print(count + " shards are owned after", millis);
        }
        assertThat(summary().path("most").asInt() - summary().path("least").asInt())
                .isOne();
        assertThat(group.view().required("view").asLong()).isEqualTo(view);

        // the log's index tells nothing here, because the nodes renew their own leases through the log
        long number = nextIncarnation("probe-1");
        Instant heardAt = shards.heardAt();
        await("no change at rest")
                .during(Duration.ofSeconds(20))
                .atMost(Nodes.TIMEOUT)
                .until(() -> shards.heardAt().equals(heardAt));
        assertThat(nextIncarnation("probe-2"))
                .as("each entry that moves or releases shards takes a number")
                .isEqualTo(number + 1);

        List<Long> millis = new ArrayList<>();
        for (int dead = 0; dead < ROUNDS * 1_000; dead += 1_000) {
            fleet.killFirst(1_000);
            millis.add(millisUntilOwned(group.awaitRemovalTime("m-" + dead), MEMBERS - dead - 1_000, SHARDS));
        }
        print("after the removal of 1,000 crashed members, their shards are owned after", millis);
    }

    private static void print(String what, List<Long> millis) {
        System.out.println(what + " " + millis.stream().sorted().toList() + " ms");
    }

    private static void setCount(int count) throws IOException, InterruptedException {
        assertThat(node.put(group.path() + "/shards", Map.of("count", count)).status())
                .isEqualTo(200);
    }

    private static long millisUntilOwned(Instant begun, int takers, int count) {
        awaitOwners(takers, count);
        return Duration.between(begun, shards.heardAt()).toMillis();
    }

    private static void awaitOwners(int takers, int count) {
        await().atMost(Nodes.TIMEOUT).until(() -> shards.takers() == takers && shards.owned() == count);
    }

    private static void awaitRest() {
        await().atMost(Nodes.TIMEOUT)
                .until(() -> shards.heardAt().plusSeconds(1).isBefore(Instant.now()));
    }

    private static long nextIncarnation(String memberId) throws IOException, InterruptedException {
        Group probes = new Group(group.nodes(), "probes");
        return node.post(probes.members(), Group.joiner(memberId, "127.0.0.1:9", "tcp"))
                .json()
                .required("incarnation")
                .asLong();
    }

    private static JsonNode summary() throws IOException, InterruptedException {
        return node.get(group.path() + "/shards?summary=true").json();
    }
}
