package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.groupmembership.e2e.chaos.WrittenKeys;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.VerifiedJoinLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes are killed, stopped and paused; what was acknowledged stays, and nobody is told what is not so. */
@ExtendWith(StartedResources.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class NodeDeathIT {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    @TempDir
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ProcessCluster.create(
                        directory,
                        "-Dgm.request-timeout=" + REQUEST_TIMEOUT.toMillis() + "ms",
                        "-Dgm.snapshot-entries=60")
                .startAll();
    }

    /** Each test begins with three nodes, whatever came of the one before. */
    @BeforeEach
    void allNodesRun() throws Exception {
        for (String nodeId : cluster.nodeIds()) {
            if (!cluster.isRunning(nodeId)) {
                cluster.start(nodeId);
            }
        }
        awaitAllReady();
        cluster.leader();
    }

    private static void awaitAllReady() {
        for (String nodeId : cluster.nodeIds()) {
            await(nodeId + " is ready").atMost(ProcessCluster.TIMEOUT).until(() -> cluster.isReady(nodeId));
        }
    }

    private static JsonNode node(String nodeId) throws IOException, InterruptedException {
        for (JsonNode one : cluster.apis().getFirst().get("/v1/nodes").json().get("nodes")) {
            if (one.get("nodeId").asText().equals(nodeId)) {
                return one;
            }
        }
        throw new AssertionError("no node " + nodeId);
    }

    /** First: a node that comes back again and again gets members later. */
    @Test
    @Order(1)
    void theMembersOfADeadNodeMoveToOtherMonitorsAndStay() throws Exception {
        // given
        Group group = new Group(cluster, "orphans").withPolicy(Group.QUICK);
        try (Listener listener = new Listener()) {
            for (int i = 0; i < 30; i++) {
                group.join(cluster.apis().get(i % 3), "o-" + i, listener.address(), "tcp");
            }
            JsonNode before = group.view();
            String dead = cluster.followers().getFirst();
            assertThat(node(dead).get("members").asInt()).isPositive();

            // when
            cluster.kill(dead);

            // then
            await("the node is seen dead, and without members")
                    .atMost(ProcessCluster.TIMEOUT)
                    .until(() -> !node(dead).get("live").asBoolean()
                            && node(dead).get("members").asInt() == 0);
            JsonNode after = group.view();
            assertThat(Group.incarnations(after))
                    .as(() -> removalsBetween(group, before, after))
                    .isEqualTo(Group.incarnations(before));
            assertThat(after.get("view")).isEqualTo(before.get("view"));
            assertThat(after.get("members"))
                    .extracting(member -> member.get("monitor").asText())
                    .doesNotContain(dead);
            await("their new monitors reach them")
                    .during(Duration.ofSeconds(3))
                    .atMost(ProcessCluster.TIMEOUT)
                    .until(() -> group.view().get("view").equals(before.get("view")));

            // when
            cluster.restart(dead);

            // then
            await("it is live again and has members again")
                    .atMost(ProcessCluster.TIMEOUT)
                    .until(() -> node(dead).get("live").asBoolean()
                            && node(dead).get("members").asInt() > 0);
            assertThat(group.view().get("view")).isEqualTo(before.get("view"));
        }
        group.awaitView(
                "all gone with their listener", view -> view.get("members").isEmpty());
    }

    /** The evidence against those that should have stayed. */
    private static String removalsBetween(Group group, JsonNode before, JsonNode after) {
        return Group.incarnations(before).keySet().stream()
                .filter(memberId -> !Group.incarnations(after).containsKey(memberId))
                .map(memberId -> group.awaitRemoval(memberId).toString())
                .collect(Collectors.joining("\n"));
    }

    @Test
    void noAcknowledgedJoinIsLostOrAppliedTwiceWhenTheLeaderIsKilled() throws Exception {
        Group group = new Group(cluster, "stream-kill").withPolicy(Group.SLOW_HEARTBEATS);
        String leader = cluster.leader();
        VerifiedJoinLoad joins = new VerifiedJoinLoad(group).start();
        joins.awaitMore(200);

        cluster.kill(leader);

        joins.awaitMore(200);
        joins.stop();
        cluster.restart(leader);
        System.out.println("kill -9 of the leader: " + joins);
        joins.assertAllThereOnce(0);
    }

    @Test
    void aLeaderThatIsAskedToEndHandsOverAndLosesNothing() throws Exception {
        Group group = new Group(cluster, "stream-term").withPolicy(Group.SLOW_HEARTBEATS);
        String leader = cluster.leader();
        VerifiedJoinLoad joins = new VerifiedJoinLoad(group).start();
        joins.awaitMore(200);

        cluster.terminate(leader);

        joins.awaitMore(200);
        assertThat(cluster.exitStatus(leader)).isIn(0, 143);
        joins.stop();
        cluster.restart(leader);
        System.out.println("SIGTERM of the leader: " + joins);
        joins.assertAllThereOnce(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower"})
    void aMinorityRefusesReadsAndWritesAndLosesNothing(String role) throws Exception {
        // given
        Group group = new Group(cluster, "minority-" + role).withPolicy(Group.SLOW_HEARTBEATS);
        long incarnation = group.join(cluster.apis().getLast(), "stays", "127.0.0.1:9", "tcp");
        group.join(cluster.apis().getFirst(), "m", "127.0.0.1:9", "tcp");
        WrittenKeys written = WrittenKeys.put(cluster.apis().getFirst(), role, 20);
        // the outcome of the refused writes to this key is unknown
        String key = WrittenKeys.path(role + "/1");
        written.versions().remove(role + "/1");
        JsonNode before = group.view();
        String survivor =
                role.equals("leader") ? cluster.leader() : cluster.followers().getFirst();
        NodeApi node = cluster.api(survivor);

        // when
        cluster.kill(
                cluster.nodeIds().stream().filter(id -> !id.equals(survivor)).toArray(String[]::new));

        // then
        List<Answer> refused = allAtOnce(List.of(
                () -> node.get(group.path()),
                () -> node.get("/v1/groups"),
                () -> node.post(group.members(), Group.joiner("n", "127.0.0.1:9", "tcp")),
                () -> node.get(key),
                () -> node.putText(key, "changed"),
                () -> node.putText(WrittenKeys.path(role + "/new"), "new"),
                () -> node.delete(key),
                () -> node.delete(group.member("m"))));
        assertThat(refused).allSatisfy(answer -> {
            assertThat(answer.status()).as("%s", answer).isEqualTo(503);
            assertThat(answer.isProblem("unavailable") || answer.isProblem("outcome-unknown"))
                    .as("%s", answer)
                    .isTrue();
            assertThat(answer.header("Retry-After")).isNotEmpty();
        });
        Answer stale = node.get(group.path() + "?consistency=stale");
        assertThat(stale.status()).isEqualTo(200);
        assertThat(Group.incarnations(stale.json())).isEqualTo(Group.incarnations(before));
        assertThat(stale.json().get("view")).isEqualTo(before.get("view"));
        await("it is not ready").atMost(ProcessCluster.TIMEOUT).until(() -> !cluster.isReady(survivor));

        // when
        for (String nodeId : cluster.nodeIds()) {
            if (!cluster.isRunning(nodeId)) {
                cluster.start(nodeId);
            }
        }

        // then
        await("writes again")
                .atMost(ProcessCluster.TIMEOUT)
                .until(
                        () -> node.putText("/v1/namespaces/default/kv/majority", "x")
                                .status(),
                        status -> status < 300);
        awaitAllReady();
        assertThat(Group.incarnations(group.view()))
                .containsEntry("stays", incarnation)
                .hasSizeLessThanOrEqualTo(3);
        for (NodeApi any : cluster.apis()) {
            written.assertAllOn(any);
        }
    }

    private static List<Answer> allAtOnce(List<Callable<Answer>> requests) throws Exception {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Answer> answers = new ArrayList<>();
            for (Future<Answer> answer : clients.invokeAll(requests)) {
                answers.add(answer.get());
            }
            return answers;
        }
    }

    @Test
    void aPausedLeaderIsDeposedAndAnswersNoOldValueWhenItWakesUp() throws Exception {
        // given
        String key = "/v1/namespaces/default/kv/paused";
        assertThat(cluster.apis().getFirst().putText(key, "old").status()).isEqualTo(201);
        String leader = cluster.leader();
        String other = cluster.otherThan(leader);

        // when
        cluster.pause(leader);
        await("another leader takes a write")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> cluster.api(other).putText(key, "new").status(), status -> status == 200);
        List<CompletableFuture<Answer>> reads = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            reads.add(cluster.api(leader).getLater(key));
        }
        assertThat(cluster.api(other).get(key).text()).isEqualTo("new");
        cluster.resume(leader);
        for (int i = 0; i < 50; i++) {
            reads.add(CompletableFuture.completedFuture(cluster.api(leader).get(key)));
        }

        // then
        for (CompletableFuture<Answer> read : reads) {
            Answer answer = read.get(ProcessCluster.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (answer.status() == 200) {
                assertThat(answer.text()).isEqualTo("new");
            } else {
                assertThat(answer.status()).as("%s", answer).isEqualTo(503);
            }
        }
        await("the paused node follows")
                .atMost(ProcessCluster.TIMEOUT)
                .until(() -> cluster.api(leader).get(key), answer -> answer.status() == 200);
        assertThat(cluster.isRunning(leader)).isTrue();
    }

    @Test
    void noAcknowledgedJoinIsLostOrAppliedTwiceWhenTheLeaderIsPaused() throws Exception {
        Group group = new Group(cluster, "stream-pause").withPolicy(Group.SLOW_HEARTBEATS);
        String leader = cluster.leader();
        VerifiedJoinLoad joins = new VerifiedJoinLoad(
                        group,
                        cluster.nodeIds().stream()
                                .filter(id -> !id.equals(leader))
                                .map(cluster::api)
                                .toList())
                .start();
        joins.awaitMore(200);

        cluster.pause(leader);
        joins.awaitMore(200);
        cluster.resume(leader);

        joins.awaitMore(200);
        joins.stop();
        System.out.println("SIGSTOP and SIGCONT of the leader: " + joins);
        joins.assertAllThereOnce(0);
    }

    /** These nodes would wait for longer than the client does, and the client does not retry. */
    @Test
    void aWriteThatWasForwardedToAPausedLeaderGoesToTheNextOne(@TempDir Path own) throws Exception {
        ProcessCluster patient =
                ProcessCluster.create(own, "-Dgm.request-timeout=60s").startAll();
        try {
            String leader = patient.leader();
            NodeApi follower = patient.api(patient.otherThan(leader));
            String key = WrittenKeys.path("forwarded");
            assertThat(follower.putText(key, "before").status()).isEqualTo(201);

            patient.pause(leader);

            assertThat(follower.putText(key, "after").status()).isEqualTo(200);
        } finally {
            patient.end();
        }
    }

    @Test
    void everythingIsThereAfterAllNodesWereKilled() throws Exception {
        // given
        Group group = new Group(cluster, "survivors").withPolicy(Group.SLOW_HEARTBEATS);
        for (int i = 0; i < 10; i++) {
            Map<String, Object> joiner = Group.joiner("s-" + i, "127.0.0.1:" + (7000 + i), "tcp");
            joiner.put("metadata", Map.of("zone", "z-" + i));
            assertThat(cluster.apis().get(i % 3).post(group.members(), joiner).status())
                    .isEqualTo(201);
        }
        assertThat(cluster.apis().getFirst().delete(group.member("s-3")).status())
                .isEqualTo(200);
        String key = "/v1/namespaces/default/kv/survivor/";
        List<String> tags = new ArrayList<>();
        // more entries than a snapshot waits for: linearizable reads are entries too
        for (int i = 0; i < 120; i++) {
            Answer put = cluster.apis().get(i % 3).putText(key + i % 20, "value " + i);
            assertThat(put.status()).isLessThan(300);
            tags.add(put.header("ETag"));
        }
        for (String nodeId : cluster.nodeIds()) {
            await("a snapshot on " + nodeId)
                    .atMost(ProcessCluster.TIMEOUT)
                    .until(() -> !cluster.files(nodeId).snapshots().isEmpty());
        }
        JsonNode before = group.view();
        JsonNode removal = group.awaitRemoval("s-3");
        assertThat(before.get("members")).hasSize(9);
        WrittenKeys latest = WrittenKeys.put(cluster.apis().getFirst(), "latest", 20);
        assertThat(cluster.apis().getLast().delete(WrittenKeys.path("latest/1")).status())
                .isEqualTo(204);
        latest.versions().remove("latest/1");
        long term = agreedTerm();

        // when
        cluster.killAll();
        assertThat(cluster.runningNodeIds()).isEmpty();
        cluster.restart(cluster.nodeIds().toArray(String[]::new));

        // then
        awaitAllReady();
        JsonNode after = group.awaitView("the view again", view -> true);
        assertThat(withoutMonitors(after)).isEqualTo(withoutMonitors(before));
        assertThat(group.awaitRemoval("s-3")).isEqualTo(removal);
        assertThat(agreedTerm()).isGreaterThan(term);
        for (NodeApi node : cluster.apis()) {
            latest.assertAllOn(node);
            assertThat(node.get(WrittenKeys.path("latest/1")).status()).isEqualTo(404);
            JsonNode policy = node.get(group.path() + "/policy").json();
            assertThat(policy.get("intervalMillis").asInt()).isEqualTo(60_000);
            assertThat(policy.get("misses").asInt()).isEqualTo(10);
            for (int i = 100; i < 120; i++) {
                Answer value = node.get(key + i % 20);
                assertThat(value.text()).isEqualTo("value " + i);
                assertThat(value.header("ETag")).isEqualTo(tags.get(i));
            }
        }
        long highest = Group.incarnations(after).values().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElseThrow();
        assertThat(group.join(cluster.apis().getFirst(), "late", "127.0.0.1:9", "tcp"))
                .isGreaterThan(highest);
        assertThat(group.view().get("view").asLong())
                .isEqualTo(before.get("view").asLong() + 1);
    }

    private static long agreedTerm() throws IOException, InterruptedException {
        return cluster.api(cluster.leader()).get("/v1/raft").json().get("term").asLong();
    }

    /** Nodes that die and live again take members over. */
    private static JsonNode withoutMonitors(JsonNode view) {
        JsonNode copy = view.deepCopy();
        copy.get("members").forEach(member -> ((ObjectNode) member).remove("monitor"));
        return copy;
    }

    @Test
    void aNodeThatWasAwayWhileTheLogWasPurgedCatchesUpFromASnapshot() throws Exception {
        // given
        Group group = new Group(cluster, "purged").withPolicy(Group.SLOW_HEARTBEATS);
        String away = cluster.followers().getFirst();
        cluster.kill(away);
        group.join(cluster.apis().getFirst(), "p", "127.0.0.1:9", "tcp");
        // a new leader begins a new segment of the log, so that there is a whole one to purge
        String leader = cluster.leader();
        cluster.kill(leader);
        cluster.restart(leader);
        Path first = cluster.files(leader).closedSegments().getFirst();
        String last = "";

        // when
        NodeApi node = cluster.api(leader);
        for (int i = 0; Files.exists(first) || i < 100; i++) {
            last = "value " + i;
            assertThat(node.putText("/v1/namespaces/default/kv/purged", last).status())
                    .isLessThan(300);
            assertThat(i).as("entries until the log is purged").isLessThan(5_000);
        }
        cluster.restart(away);

        // then
        assertThat(cluster.api(away).get("/v1/namespaces/default/kv/purged").text())
                .isEqualTo(last);
        assertThat(Group.incarnations(group.view())).containsOnlyKeys("p");
        awaitAllReady();
    }
}
