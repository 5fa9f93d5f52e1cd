package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.groupmembership.e2e.client.AgedClusterFixture;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.VerifiedJoinLoad;
import io.groupmembership.e2e.leaders.Application.Readers;
import io.groupmembership.e2e.leaders.Candidates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A cluster of 0.6.0 is upgraded node by node, and rolled back, while members live and clients write.
 * The cluster is old and large, and today's nodes have the memory of a default pod.
 * It needs the build of that release: {@code gm soak upgrade} makes it.
 */
@ExtendWith(StartedResources.class)
class UpgradeSoak {
    private static final String RELEASE = "bbe56507";

    private static final String KEY = "/v1/namespaces/default/kv/upgrade";
    private static final String READY = "/q/health/ready";
    private static final int JOINS_A_STEP = 100;

    /** From the moment at which a node has caught up and is live. */
    private static final Duration UNTIL_READY = Duration.ofSeconds(10);

    /**
     * A node that comes back for the second time within two minutes is not live before it has been heard of for as long
     * as a takeover and a removal take: 65 s with the long leases here.
     */
    private static final Duration UNTIL_LIVE = Nodes.TIMEOUT.multipliedBy(2);

    @TempDir
    static Path directory;

    /** The same three nodes, as each release or setting starts them. Each node runs in one of these at a time. */
    private final List<ProcessCluster> launches = new ArrayList<>();

    /** Those of this release. */
    private final List<ProcessCluster> ofToday = new CopyOnWriteArrayList<>();

    private final Nodes all =
            () -> launches.stream().flatMap(launch -> launch.apis().stream()).toList();

    /** What would be a load on the next test. */
    private final List<StartedResources.Part> parts = new ArrayList<>();

    /** Where members without an agent answer. */
    private final Listener site;

    private final AgedClusterFixture aged;

    UpgradeSoak() throws IOException {
        site = new Listener();
        aged = new AgedClusterFixture(all, site.address());
    }

    @AfterEach
    void endAll() throws IOException {
        site.close();
        parts.forEach(StartedResources.Part::end);
        launches.forEach(ProcessCluster::end);
    }

    /** A hold of 7 is below the floor, so the first upgraded node raises the level. */
    @ParameterizedTest
    @CsvSource({"9, 9, 1", "7, 8, 0.1"})
    void aClusterGoesForwardAndBackWhileLeadAndShardsMove(int hold, int level, double share) throws Exception {
        // given
        Path state = directory.resolve("held-at-" + hold);
        ProcessCluster released = startAged(state, share, "-Dgm.max-format-level=" + hold);
        ProcessCluster held = today(state, "-Dgm.max-format-level=" + hold);
        assertFormatLevel(hold);
        int oneMoreKey = share == 1 ? 507 : 201;
        assertStatus(oneMoreKey, node -> node.putBytes(KEY + "-before", new byte[1024], "Idempotency-Key", "before"));
        Candidates mixed = candidates("mixed", released);
        mixed.join(BuildHome.ofRelease(RELEASE), "old", Readers.ALL);
        mixed.join(BuildHome.PATH, "current", Readers.ALL);
        mixed.divide(12);
        // the last in line has no stream
        Candidates standbys = candidates("standbys", released);
        for (String memberId : List.of("a", "b", "c")) {
            standbys.join(BuildHome.PATH, memberId, Readers.ACKNOWLEDGING);
        }
        Map<String, Long> before = Group.incarnations(mixed.group().view());
        VerifiedJoinLoad joins = startJoins(new Group(all, "joiners").withPolicy(Group.SLOW_HEARTBEATS));
        Runnable eachLeadsInTurn = () -> {
            mixed.handOver();
            mixed.handOver();
            mixed.awaitShards();
            assertThat(mixed.newViolations()).isEmpty();
            standbys.handOver();
            assertThat(standbys.newViolations()).isEmpty();
        };

        // when
        move(released, held, joins, eachLeadsInTurn);
        move(held, released, joins, eachLeadsInTurn);
        move(released, held, joins, eachLeadsInTurn);

        // then
        joins.stop();
        System.out.println("from 0.6.0 to today's nodes, back, and again: " + joins);
        joins.assertAllThereOnce(0);
        assertThat(Group.incarnations(mixed.group().view())).isEqualTo(before);
        assertFormatLevel(level);
        assertStatus(oneMoreKey, node -> node.putBytes(KEY + "-after", new byte[1024], "Idempotency-Key", "after"));
    }

    private ProcessCluster launch(ProcessCluster cluster) {
        launches.add(cluster);
        return cluster;
    }

    private ProcessCluster today(Path state, String... settings) throws IOException {
        ProcessCluster cluster = launch(ProcessCluster.openAsPods(state, settings));
        ofToday.add(cluster);
        return cluster;
    }

    /** @param share of the store that is filled */
    private ProcessCluster startAged(Path state, double share, String hold) throws IOException, InterruptedException {
        ProcessCluster released = launch(ProcessCluster.ofRelease(BuildHome.ofRelease(RELEASE), state, 3, hold))
                .startAll();
        // first, so that it can be written again in a full store
        assertStatus(201, node -> node.putText(KEY, UUID.randomUUID().toString(), "Idempotency-Key", "first"));
        System.out.println("aged: " + aged.age(share).fill(share));
        return released;
    }

    private Candidates candidates(String group, ProcessCluster cluster) throws IOException, InterruptedException {
        Candidates candidates = Candidates.of(new Group(all, group), cluster.urls(), directory);
        parts.add(candidates);
        return candidates;
    }

    private VerifiedJoinLoad startJoins(Group joiners) {
        VerifiedJoinLoad joins = new VerifiedJoinLoad(joiners)
                .clients(6, Duration.ofMillis(100))
                .answeredAt(site.address())
                .start();
        parts.add(joins);
        joins.awaitMore(JOINS_A_STEP);
        return joins;
    }

    private interface Call {
        NodeApi.Answer to(NodeApi node) throws IOException, InterruptedException;
    }

    private void assertStatus(int expected, Call call) {
        NodeApi.Answer answer = await("an answer")
                .atMost(Nodes.TIMEOUT)
                .until(() -> call.to(all.apis().getFirst()), one -> one.status() != 503);
        assertThat(answer.status()).as("%s", answer).isEqualTo(expected);
    }

    private void assertFormatLevel(int level) throws IOException, InterruptedException {
        for (NodeApi node : all.apis()) {
            // after a linearizable read, the node has applied every earlier write
            await().atMost(Nodes.TIMEOUT).until(() -> node.get(KEY).status() == 200);
            JsonNode nodes = node.get("/v1/nodes").json();
            assertThat(nodes.path("formatLevel").asInt()).as("%s", nodes).isEqualTo(level);
        }
    }

    private static void awaitReady(NodeApi node, String nodeId) {
        await(nodeId + " answers")
                .atMost(Nodes.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> readiness(node), data -> data.has("caughtUp"));
        long answeredNanos = System.nanoTime();
        await(nodeId + " has caught up")
                .atMost(Nodes.TIMEOUT)
                .until(() -> readiness(node), data -> data.path("caughtUp").asBoolean());
        System.out.println(nodeId + " caught up "
                + Duration.ofNanos(System.nanoTime() - answeredNanos).toMillis() + " ms after its first answer");
        await(nodeId + " is ready or live")
                .atMost(UNTIL_LIVE)
                .until(() -> isReady(node) || readiness(node).path("live").asBoolean());
        await(nodeId + " is ready").atMost(UNTIL_READY).until(() -> isReady(node));
    }

    private static boolean isReady(NodeApi node) throws IOException, InterruptedException {
        return node.get(READY).status() == 200;
    }

    private static JsonNode readiness(NodeApi node) throws IOException, InterruptedException {
        return Objects.requireNonNullElse(node.get(READY).json().findParent("caughtUp"), MissingNode.getInstance());
    }

    /**
     * One node after the other: followers first, and a node of this release leads as soon and as long as there is one. One
     * node needs a snapshot: the first whose two peers are both of this release.
     */
    private void move(ProcessCluster from, ProcessCluster to, VerifiedJoinLoad joins, Runnable onEachMix)
            throws Exception {
        NodeMemoryUsage strain = NodeMemoryUsage.of(
                from.nodeIds().stream().map(from::log).toList(),
                () -> ofToday.stream().flatMap(launch -> launch.pids().stream()).toList());
        parts.add(strain);
        int transfers = strain.transfers();
        boolean outrun = false;
        long startingNanos = 0;
        while (!from.runningNodeIds().isEmpty()) {
            String leader = leadByThisRelease();
            String nodeId = from.runningNodeIds().size() == 1 ? from.otherThan() : from.otherThan(leader);
            from.terminate(nodeId);
            assertThat(from.exitStatus(nodeId)).isIn(0, 143);
            joins.awaitMore(JOINS_A_STEP);
            if (!outrun && upgraded().size() == all.apis().size()) {
                outrun(upgraded());
                outrun = true;
            }
            long startNanos = System.nanoTime();
            to.start(nodeId);
            try {
                awaitReady(to.api(nodeId), nodeId);
                startingNanos += System.nanoTime() - startNanos;
            } catch (ConditionTimeoutException e) {
                for (NodeApi node : all.apis()) {
                    System.out.println(node.base() + ": " + raftStatus(node));
                }
                throw e;
            }
            joins.awaitMore(JOINS_A_STEP);
            String value = UUID.randomUUID().toString();
            assertStatus(200, _ -> to.api(nodeId).putText(KEY, value, "Idempotency-Key", value));
            for (NodeApi node : all.apis()) {
                assertThat(node.get(KEY).text()).isEqualTo(value);
            }
            onEachMix.run();
        }
        aged.assertAllThere();
        System.out.printf(
                "the nodes took %.1f s together from their start until ready; %s%n",
                startingNanos / 1e9, strain.lastWords());
        strain.assertMemorySufficed();
        assertThat(strain.transfers()).as("transferred snapshots").isGreaterThan(transfers);
    }

    /** Never fails, so that it hides no other failure. */
    private static String raftStatus(NodeApi node) throws InterruptedException {
        try {
            return node.get("/v1/raft").text();
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** The nodes that run this release now. */
    private List<String> upgraded() {
        return ofToday.stream()
                .flatMap(launch -> launch.runningNodeIds().stream())
                .toList();
    }

    /** Moves the leadership to a node of this release, if there is one. Returns the leader. */
    private String leadByThisRelease() {
        ProcessCluster any = launches.getFirst();
        List<String> upgraded = upgraded();
        return await("a node of this release leads")
                .atMost(Nodes.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> {
                            String leader = all.apis()
                                    .getFirst()
                                    .get("/v1/raft")
                                    .json()
                                    .path("leader")
                                    .asText("");
                            if (leader.isEmpty() || upgraded.isEmpty() || upgraded.contains(leader)) {
                                return leader;
                            }
                            any.admin(leader).post("/v1/raft/leader", Map.of("nodeId", upgraded.getFirst()));
                            return "";
                        },
                        leader -> !leader.isEmpty());
    }

    /** Writes until these nodes have purged the present end of the log. */
    private void outrun(List<String> nodeIds) throws IOException, InterruptedException {
        ProcessCluster any = launches.getFirst();
        JsonNode raft = any.api(leadByThisRelease()).get("/v1/raft").json();
        long end = raft.required("lastLogIndex").asLong();
        for (String nodeId : nodeIds) {
            await(nodeId + " purges its log")
                    .atMost(Nodes.TIMEOUT.multipliedBy(3))
                    .until(() -> {
                        if (any.files(nodeId).hasPurged(end)) {
                            return true;
                        }
                        aged.rewrite();
                        return false;
                    });
        }
    }
}
