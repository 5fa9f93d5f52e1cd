package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.groupmembership.client.KeyValues;
import io.groupmembership.e2e.client.AgedClusterFixture;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.client.VerifiedJoinLoad;
import io.groupmembership.e2e.leaders.Application.Readers;
import io.groupmembership.e2e.leaders.Candidate;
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
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster of each earlier release is upgraded node by node, and rolled back, while members live and clients write.
 * The cluster is old and large, and today's nodes have the memory of a default pod.
 * It needs the builds of those releases: {@code gm soak upgrade} makes them.
 */
@ExtendWith(StartedResources.class)
class UpgradeSoak {
    private static final String FIRST = "5302b4e";
    private static final String SECOND = "378d585c";
    private static final String THIRD = "fcad2efe";
    private static final String FOURTH = "e6671448";
    private static final String FIFTH = "940d24bf";
    private static final String SIXTH = "a54b91c6";
    private static final String SEVENTH = "bbe56507";

    /** Of the store; kept members need the rest. */
    private static final double NEARLY_FULL = 0.98;

    private static final String KEY = "/v1/namespaces/default/kv/upgrade";
    private static final String READY = "/q/health/ready";
    private static final int JOINS_A_STEP = 100;

    /** From the moment at which a node has caught up and is live. */
    private static final Duration UNTIL_READY = Duration.ofSeconds(10);

    /**
     * A node that comes back for the second time within two minutes is not live before it has been heard of for as long
     * as a takeover and a removal take: 65 s with the long leases here. A node of 5302b4e is ready only once it is live.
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

    @Test
    void fromTheFirstReleaseNobodyIsRemovedAndNothingIsLostOnTheWayForwardAndBack() throws Exception {
        // given
        Path state = directory.resolve("first");
        ProcessCluster released = startAged(FIRST, state, NEARLY_FULL);
        ProcessCluster today = today(state);
        Group members = new Group(all, "members").withPolicy(Group.SEATED);
        List<AgentProcess> agents = List.of(
                AgentProcess.ofBuild(BuildHome.ofRelease(FIRST), directory, released.urls(), "members", "old-1"),
                AgentProcess.ofBuild(BuildHome.ofRelease(FIRST), directory, released.urls(), "members", "old-2"),
                AgentProcess.join(directory, released.urls(), "members", "new-1"),
                AgentProcess.join(directory, released.urls(), "members", "new-2"));
        parts.addAll(agents);
        agents.forEach(AgentProcess::incarnation);
        JsonNode before = members.view();
        Group joiners = new Group(all, "joiners").withPolicy(Group.SLOW_HEARTBEATS);
        VerifiedJoinLoad joins = startJoins(joiners);

        // when
        move(released, today, joins, () -> {});
        assertNotFound(members.member("mistyped"), Map.of("drained", true));
        assertFormatLevel(1);
        move(today, released, joins, () -> {});
        move(released, today, joins, () -> {});

        // then
        int joined = joins.stop().size();
        System.out.println("from 5302b4e to today's nodes, back, and again: " + joins);
        joins.assertAllThereOnce(0);
        JsonNode after = members.view();
        assertThat(after.get("view")).isEqualTo(before.get("view"));
        assertThat(Group.incarnations(after)).isEqualTo(Group.incarnations(before));
        assertThat(agents).allMatch(AgentProcess::isAlive);

        // when
        today.killAll();
        released.startAll();

        // then
        assertThat(Group.incarnations(joiners.view())).hasSize(joined);
        aged.assertAllThere();
    }

    /**
     * Only the nodes' API drains members here. An old agent that drains itself or is terminated lets the next member lead
     * too early, and old nodes can't prevent that.
     */
    @Test
    void fromTheSecondReleaseOldAndNewAgentsHandOverToEachOtherOnEveryMixOfNodes() throws Exception {
        // given
        Path state = directory.resolve("second");
        ProcessCluster released = startAged(SECOND, state, NEARLY_FULL);
        ProcessCluster held = today(state, "-Dgm.max-format-level=2");
        ProcessCluster lifted = today(state);
        Candidates mixed = candidates("mixed", released);
        Candidate old = mixed.join(BuildHome.ofRelease(SECOND), "old", Readers.ALL);
        Candidate current = mixed.join(BuildHome.PATH, "current", Readers.ALL);
        Candidate acknowledging = mixed.join(BuildHome.PATH, "acknowledging", Readers.ACKNOWLEDGING);
        // an agent of the first release can't give up the lead
        Candidates alone = candidates("alone", released);
        Candidate oldest = alone.join(BuildHome.ofRelease(FIRST), "oldest", Readers.ALL);
        Map<String, Long> mixedBefore = Group.incarnations(mixed.group().view());
        Map<String, Long> aloneBefore = Group.incarnations(alone.group().view());
        VerifiedJoinLoad joins = startJoins(new Group(all, "joiners").withPolicy(Group.SLOW_HEARTBEATS));
        Runnable eachLeadsInTurn = () -> {
            for (Candidate next : List.of(current, acknowledging, old)) {
                assertThat(mixed.handOver().memberId()).isEqualTo(next.memberId());
            }
            assertThat(mixed.newViolations()).isEmpty();
            assertThat(alone.awaitLeader()).isSameAs(oldest);
            System.out.println(mixed.handovers() + " handovers, " + joins);
        };

        // when the nodes go forward, back and forward again with the level held
        eachLeadsInTurn.run();
        Group kept = new Group(all, "kept").withPolicy(Group.SLOW_HEARTBEATS);
        assertStatus(201, node -> node.post(kept.members(), keptJoiner("by-old"), "Idempotency-Key", "old"));
        move(released, held, joins, eachLeadsInTurn);
        assertStatus(201, node -> node.post(kept.members(), keptJoiner("while-held"), "Idempotency-Key", "held"));
        assertFormatLevel(2);
        move(held, released, joins, eachLeadsInTurn);
        move(released, held, joins, eachLeadsInTurn);

        // then
        assertFormatLevel(2);

        // when the hold is lifted, but nothing needs the next level
        move(held, lifted, joins, () -> {});
        assertNotFound(mixed.group().member("mistyped"), Map.of("drained", true));
        assertNotFound(mixed.group().member("mistyped"), Map.of("lead", false, "token", 1));
        assertThat(mixed.handOver()).isSameAs(current);

        // then
        assertFormatLevel(2);

        // when a current agent gives up the lead
        assertThat(mixed.handOver()).isSameAs(acknowledging);

        // then
        assertFormatLevel(3);
        assertThat(mixed.handOver()).isSameAs(old);

        // when a deletion is refused
        String keptPath = "/v1/namespaces/default/groups/kept";
        assertStatus(409, node -> node.delete(keptPath));

        // then
        assertFormatLevel(3);

        // when the group is emptied and deleted
        for (String memberId : List.of("by-old", "while-held")) {
            await(memberId + " leaves")
                    .atMost(Nodes.TIMEOUT)
                    .until(
                            () -> all.apis()
                                    .getFirst()
                                    .delete(kept.member(memberId), "Idempotency-Key", "leave")
                                    .status(),
                            status -> status == 200);
        }
        assertStatus(204, node -> node.delete(keptPath, "Idempotency-Key", "delete"));

        // then
        assertFormatLevel(4);
        eachLeadsInTurn.run();

        // when the stored policy is set again, the agents that joined at old nodes get three seats
        mixed.group().withPolicy(Group.SEATED);

        // then
        assertFormatLevel(6);
        assertThat(all.apis()
                        .getFirst()
                        .get(mixed.group().path() + "/policy")
                        .json()
                        .path("warning")
                        .asText())
                .startsWith("1 member has one seat");
        eachLeadsInTurn.run();
        joins.stop();
        System.out.println("from 378d585c to today's nodes, back, and again: " + joins);
        joins.assertAllThereOnce(0);
        assertThat(Group.incarnations(mixed.group().view())).isEqualTo(mixedBefore);
        assertThat(Group.incarnations(alone.group().view())).isEqualTo(aloneBefore);
        assertThat(alone.newViolations()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 1})
    void aClusterOfTheThirdReleaseGoesForwardAndBackWhileLeadAndShardsMove(double share) throws Exception {
        goForwardAndBackWhileLeadAndShardsMove(THIRD, 7, share);
    }

    @Test
    void aClusterOfTheFourthReleaseGoesForwardAndBackWhileLeadAndShardsMove() throws Exception {
        goForwardAndBackWhileLeadAndShardsMove(FOURTH, 8, 1);
    }

    @Test
    void aClusterOfTheFifthReleaseGoesForwardAndBackWhileLeadAndShardsMove() throws Exception {
        goForwardAndBackWhileLeadAndShardsMove(FIFTH, 8, 1);
    }

    @Test
    void aClusterOfTheSixthReleaseGoesForwardAndBackWhileLeadAndShardsMove() throws Exception {
        goForwardAndBackWhileLeadAndShardsMove(SIXTH, 8, 1);
    }

    @Test
    void aClusterOfTheSeventhReleaseGoesForwardAndBackWhileLeadAndShardsMove() throws Exception {
        goForwardAndBackWhileLeadAndShardsMove(SEVENTH, 9, 1);
    }

    /** @param level the highest format level of the release */
    private void goForwardAndBackWhileLeadAndShardsMove(String commit, int level, double share) throws Exception {
        // given
        Path state = directory.resolve(commit + "-" + share);
        ProcessCluster released = startAged(commit, state, share);
        ProcessCluster held = today(state, "-Dgm.max-format-level=" + level);
        int oneMoreKey = share == 1 ? 507 : 201;
        assertStatus(oneMoreKey, node -> node.putBytes(KEY + "-before", new byte[1024], "Idempotency-Key", "before"));
        Candidates mixed = candidates("mixed", released);
        mixed.join(BuildHome.ofRelease(commit), "old", Readers.ALL);
        mixed.join(BuildHome.PATH, "current", Readers.ALL);
        mixed.divide(12);
        // the last in line has no stream, unless one of its monitors is old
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
        System.out.println("from " + commit + " to today's nodes, back, and again: " + joins);
        joins.assertAllThereOnce(0);
        assertThat(Group.incarnations(mixed.group().view())).isEqualTo(before);
        assertFormatLevel(level);
        assertStatus(oneMoreKey, node -> node.putBytes(KEY + "-after", new byte[1024], "Idempotency-Key", "after"));
    }

    @Test
    void noMixWithOlderNodesIgnoresTheConditionOfALeadersWrite() throws Exception {
        Path state = directory.resolve("conditions");
        ProcessCluster released = launch(ProcessCluster.ofRelease(BuildHome.ofRelease(SECOND), state))
                .startAll();
        ProcessCluster today = today(state);
        NodeApi first = released.apis().getFirst();
        long token = new Group(all, "jobs").withPolicy(Group.SLOW_HEARTBEATS).join(first, "a", site.address(), "tcp");
        String leader = "jobs:" + token;
        assertThat(first.putText(KEY, "before").status()).isEqualTo(201);

        assertRefused(first, "too old for --if-leader", "put", "upgrade", "after", "--if-leader", leader);
        assertRefused(first, "too old for --if-leader", "delete", "upgrade", "--if-leader", leader);
        assertRefused(first, "too old for --values", "list", "--values");
        assertRefused(first, "too old for gm kv watch", "watch", "upgrade");
        assertRefused(first, "too old for gm kv watch", "watch", "missing");
        assertRefused(first, "too old for gm kv watch", "watch", "--prefix");
        KeyValues old = KeyValues.ofNodes(List.of(first.base()), "default");
        assertThatThrownBy(() -> old.ifLeader("jobs", token).delete("upgrade")).hasMessageContaining("too old");
        assertThatThrownBy(() -> old.list("")).hasMessageContaining("too old");

        for (String nodeId : released.runningNodeIds()) {
            if (!today.runningNodeIds().isEmpty()) {
                assertRefused(
                        today.apis().getFirst(), "older release", "put", "upgrade", "after", "--if-leader", leader);
            }
            released.terminate(nodeId);
            released.exitStatus(nodeId);
            today.start(nodeId);
            awaitReady(today.api(nodeId), nodeId);
        }

        KeyValues keys = KeyValues.ofNodes(List.of(first.base()), "default").withTimeout(Nodes.TIMEOUT);
        assertThat(keys.get("upgrade").orElseThrow().text()).isEqualTo("before");
        keys.ifLeader("jobs", token).put("upgrade", new byte[0]);
        assertFormatLevel(5);
    }

    private static void assertRefused(NodeApi node, String reason, String... kvArguments) throws Exception {
        GmRun run = GmRun.of(
                directory,
                Map.of("GM_SERVER", node.base().toString()),
                Stream.concat(Stream.of("kv"), Stream.of(kvArguments)).toArray(String[]::new));
        assertThat(run.status()).as("%s", run).isNotZero();
        assertThat(run.err()).contains(reason);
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
    private ProcessCluster startAged(String commit, Path state, double share) throws IOException, InterruptedException {
        ProcessCluster released = launch(ProcessCluster.ofRelease(BuildHome.ofRelease(commit), state))
                .startAll();
        // first, so that it can be written again in a full store
        assertStatus(201, node -> node.putText(KEY, UUID.randomUUID().toString(), "Idempotency-Key", "first"));
        System.out.println("aged: " + aged.age(share < NEARLY_FULL ? share : 1).fill(share));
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

    private Map<String, Object> keptJoiner(String memberId) {
        Map<String, Object> joiner = Group.joiner(memberId, site.address(), "tcp");
        joiner.put("keep", true);
        return joiner;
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

    private void assertNotFound(String member, Map<String, Object> change) {
        assertStatus(404, node -> node.post(member, change));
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
     * One node after the other, in the safe order: followers first, and a node of this release leads as soon and as long
     * as there is one, because released leaders can't send a large snapshot. One node needs a snapshot:
     * the first whose two peers are both of this release, so that an election does no harm.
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
