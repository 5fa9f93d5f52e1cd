package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes come and go, one at a time. {@code docs/internals/demonstrations.md} shows the same by hand. */
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs({"root", "ip", "iptables", "cc"})
class ConfigurationDemonstrationsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int FIVE = 5;

    /** Far beyond every timeout of Raft: who has it writes nothing while a test runs. */
    private static final Duration STUCK = Duration.ofMinutes(5);

    @TempDir
    static Path directory;

    private static ChaosCluster rig;

    @BeforeAll
    static void start() throws Exception {
        rig = ChaosCluster.start(directory);
    }

    @AfterEach
    void makeWhole() throws Exception {
        rig.repairAll();
    }

    private static List<ChaosNode> first(int count) {
        return List.of(rig.node(1), rig.node(2), rig.node(3), rig.node(4), rig.node(5))
                .subList(0, count);
    }

    private static List<NodeApi> apis(List<ChaosNode> nodes) {
        return nodes.stream().map(ChaosNode::api).toList();
    }

    /** Until these nodes know a configuration of so many peers, which replaces one of so many, 0 for none. */
    private static void awaitConfiguration(List<ChaosNode> nodes, int peers, int oldPeers) {
        await().atMost(Nodes.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    Map<String, List<Integer>> known = new LinkedHashMap<>();
                    for (ChaosNode node : nodes) {
                        JsonNode state = node.raft();
                        known.put(
                                node.nodeId,
                                List.of(
                                        state.path("peers").size(),
                                        state.path("oldPeers").size()));
                    }
                    assertThat(known).allSatisfy((_, sizes) -> assertThat(sizes).containsExactly(peers, oldPeers));
                });
    }

    // ---- under load

    @Test
    void keysArePutAndReadWithoutAnErrorWhileThreeNodesBecomeFiveAndFiveBecomeThree() throws Exception {
        // given
        ReadAfterWriteWorkload stream = ReadAfterWriteWorkload.start("scale", apis(rig.usual()));
        stream.awaitMore(50);

        // when
        assertThat(rig.bringIn(first(FIVE), TIMEOUT)).isEmpty();
        awaitConfiguration(first(FIVE), FIVE, 0);
        stream.awaitMore(50);
        assertThat(stream.missingOn(rig.node(FIVE).api())).isEmpty();
        assertThat(rig.bringIn(rig.usual(), TIMEOUT)).isEmpty();
        awaitConfiguration(rig.usual(), ChaosCluster.NODES, 0);
        stream.awaitMore(50);
        stream.stop();

        // then
        System.out.println("3 to 5 to 3 nodes: " + stream);
        assertThat(stream.surprises()).isEmpty();
        for (ChaosNode node : rig.usual()) {
            assertThat(stream.missingOn(node.api())).isEmpty();
        }
    }

    // ---- in the middle of a change

    @Test
    void aChangeWhoseLeaderDiesInTheMiddleIsCompletedByTheSameRequest() throws Exception {
        // given three nodes, and two that are to come in
        ChaosNode leader = rig.leader().orElseThrow();
        List<ChaosNode> others =
                rig.usual().stream().filter(node -> node != leader).toList();
        List<ChaosNode> joiners = List.of(rig.node(4), rig.node(5));
        for (ChaosNode joiner : joiners) {
            rig.start(joiner);
            assertThat(rig.form(joiner, false, ChaosCluster.REPAIR_TIMEOUT)).isTrue();
        }
        TermPoller terms = TermPoller.of(first(FIVE));
        WrittenKeys written = WrittenKeys.put(leader.api(), "change", 20);
        Map<String, Map<String, String>> three = Configuration.of(leader.raft());
        Map<String, Map<String, String>> five = with(three, joiners);

        // when the change begins, and the other two of the three agree to nothing any more
        for (ChaosNode other : others) {
            rig.slowDisk(other, STUCK);
        }
        Thread change = begin(leader, three, five);
        List<ChaosNode> informed = List.of(leader, joiners.getFirst());
        awaitConfiguration(informed, 4, ChaosCluster.NODES);

        // and the leader dies, and comes back on one side with the joiners, and the other two on the other
        rig.kill(leader);
        others.forEach(rig::kill);
        change.join(TIMEOUT);
        for (ChaosNode other : others) {
            rig.slowDisk(other, Duration.ZERO);
            for (ChaosNode there : List.of(leader, joiners.getFirst(), joiners.getLast())) {
                rig.network.part(other.place, there.place);
            }
        }
        for (ChaosNode node : rig.usual()) {
            rig.start(node);
        }

        // then the old majority goes on, and the side that knows of the change does not
        await("a write on the side of the old majority")
                .atMost(Nodes.TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> others.getFirst()
                                .api()
                                .putText(WrittenKeys.path("change/late"), "late")
                                .status()
                        < 300);
        Answer refused = leader.api().putText(WrittenKeys.path("change/never"), "never");
        assertThat(refused.status()).as("%s", refused).isEqualTo(503);

        // when all hear each other, and the same is asked for again
        rig.network.heal();
        await("the change")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    Optional<ChaosNode> now = rig.leader();
                    return now.isPresent()
                            && Configuration.change(now.get(), three, five).status() == 200;
                });

        // then
        awaitConfiguration(first(FIVE), FIVE, 0);
        for (ChaosNode node : first(FIVE)) {
            written.assertAllOn(node.api());
        }
        assertThat(terms.leaders().values())
                .allSatisfy(leaders -> assertThat(leaders).hasSize(1));
    }

    private static Map<String, Map<String, String>> with(Map<String, Map<String, String>> now, List<ChaosNode> joiners)
            throws IOException, InterruptedException {
        Map<String, Map<String, String>> next = new LinkedHashMap<>(now);
        for (ChaosNode joiner : joiners) {
            next.put(joiner.nodeId, joiner.peer(joiner.raft().path("peerId").asText()));
        }
        return next;
    }

    private static Thread begin(
            ChaosNode leader, Map<String, Map<String, String>> now, Map<String, Map<String, String>> next) {
        return Thread.ofVirtual().name("change").start(() -> {
            try {
                System.out.println("the change was answered: " + Configuration.change(leader, now, next));
            } catch (IOException e) {
                System.out.println("the change was not answered: " + e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    // ---- a node that was removed

    @Test
    void aRemovedNodeThatComesBackDisturbsNobodyAndAnswersNothingStale() throws Exception {
        // given a node that was away while it was removed: as its volume has it, it is one of four
        ChaosNode removed = rig.node(4);
        assertThat(rig.bringIn(first(4), TIMEOUT)).isEmpty();
        awaitConfiguration(first(4), 4, 0);
        String key = WrittenKeys.path("removed");
        assertThat(rig.node(1).api().putText(key, "old").status()).isEqualTo(201);
        assertThat(removed.api().get(key).text()).isEqualTo("old");
        rig.kill(removed);
        assertThat(rig.bringIn(rig.usual(), TIMEOUT)).isEmpty();
        assertThat(rig.node(1).api().putText(key, "new").status()).isEqualTo(200);
        RaftStates before = RaftStates.awaitAgreement(rig.usual());
        ChaosNode leader = rig.usual().stream()
                .filter(node -> node.nodeId.equals(before.leader()))
                .findFirst()
                .orElseThrow();

        // when it is back, and hears all but the leader, who would tell it
        rig.network.part(removed.place, leader.place);
        ReadAfterWriteWorkload stream = ReadAfterWriteWorkload.start("removed-stream", apis(rig.usual()));
        removed.start();
        RaftStates.await("it stands for election", List.of(removed), states -> {
            JsonNode state = states.byNode().get(removed.nodeId);
            return state != null && state.path("role").asText().equals("candidate");
        });

        // then
        awaitConfiguration(List.of(removed), 4, 0);
        Answer read = await("it serves clients")
                .atMost(Nodes.TIMEOUT)
                .ignoreException(ConnectException.class)
                .until(() -> removed.api().get(key), answer -> true);
        assertThat(read.status()).as("%s", read).isEqualTo(503);
        assertThat(removed.lastWords()).doesNotContain("GrpcClientRpc");
        stream.awaitMore(100);
        assertUndisturbed(before);

        // when it hears the leader too
        rig.network.heal();

        // then it learns of its removal, and waits for a reset
        await("its warning")
                .atMost(Nodes.TIMEOUT)
                .until(() -> removed.lastWords().contains("was removed from its cluster"));
        stream.awaitMore(50);
        assertThat(removed.api().get(key).status()).isEqualTo(503);
        assertUndisturbed(before);
        stream.stop();
        System.out.println("a removed node came back: " + stream);
        assertThat(stream.surprises()).isEmpty();
        assertThat(rig.node(1).api().get(key).text()).isEqualTo("new");
    }

    private static void assertUndisturbed(RaftStates before) throws IOException, InterruptedException {
        RaftStates now = RaftStates.of(rig.usual());
        assertThat(now.leading()).isEqualTo(before.leading());
        assertThat(now.terms()).isEqualTo(before.terms());
    }
}
