package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads and configuration changes in which Ratis alone would count on the wrong nodes. */
@Tag("slow")
class QuorumPatchesTest {
    /** Where Ratis lets a test intercept the entries and heartbeats that a follower receives. */
    private static final String ON_APPEND = "RaftServerImpl.appendEntries";

    /** A leader that has lost its followers stays the leader for this long. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    private Path directory;

    @AfterEach
    void removeTheFault() {
        CodeInjectionForTesting.remove(ON_APPEND);
    }

    @Test
    void aLeaderThatHasLostItsMajorityServesNoReadAlthoughNothingWasWrittenSinceTheLastOne() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2, ELECTION_TIMEOUT).startAll()) {
            RaftNode leader = awaitNodesLeaderFirst(cluster).getFirst();
            assertThat(leader.barrier()).succeedsWithin(TestCluster.TIMEOUT);

            cluster.stop(cluster.follower());

            assertThat(leader.barrier())
                    .as("a read without a majority")
                    .failsWithin(TestCluster.TIMEOUT)
                    .withThrowableOfType(ExecutionException.class);
        }
    }

    /** The other three never learn of the change, so they can elect a leader of their own. */
    @Test
    void twoOfFiveNodesAreNoMajorityIfTheLeaderChangesWhileTheClusterShrinks() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 5, ELECTION_TIMEOUT).startAll()) {
            List<RaftNode> nodes = awaitNodesLeaderFirst(cluster);
            RaftServer.Division leader = nodes.get(0).division().orElseThrow();
            RaftServer.Division successor = nodes.get(1).division().orElseThrow();
            CodeInjectionForTesting.put(ON_APPEND, (receiver, _, _) -> {
                if (!Set.<Object>of(leader.getId(), successor.getId()).contains(receiver)) {
                    throw new IllegalStateException("the test drops this request");
                }
                return false;
            });
            var _ = changeTo(
                    nodes.getFirst(),
                    nodes.stream().limit(3).map(RaftNode::self).toList());
            await("the joint configuration")
                    .atMost(TestCluster.TIMEOUT)
                    .until(() -> !successor.getRaftConf().getPreviousPeers().isEmpty()
                            && successor.getRaftLog().getFlushIndex()
                                    >= successor.getRaftConf().getLogEntryIndex());
            long jointIndex = successor.getRaftConf().getLogEntryIndex();

            new LeaderRequests(leader.getId(), successor).startElection();

            RaftConfiguration next = await("the new leader's configuration")
                    .atMost(TestCluster.TIMEOUT)
                    .until(successor::getRaftConf, configuration -> configuration.getLogEntryIndex() > jointIndex);
            int voters = Math.max(
                    next.getCurrentPeers().size(), next.getPreviousPeers().size());
            assertThat(voters / 2 + 1).as("the new leader's majority").isGreaterThan(2);
        }
    }

    @Test
    void aChangeOfAPeersAddressIsRefused() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
            RaftNode leader = cluster.node(cluster.leader());
            RaftState.Peer self = leader.self();
            RaftState.Peer moved = new RaftState.Peer(
                    self.peerId(), self.address(), self.clientAddress(), "127.0.0.1:" + FreePorts.next());

            assertThat(changeTo(leader, List.of(moved)))
                    .failsWithin(TestCluster.TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(RefusedException.class);
        }
    }

    @Test
    void anUnreachableNewPeerIsRefusedWithItsAddress() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
            RaftNode leader = cluster.node(cluster.leader());
            String address = "127.0.0.1:" + FreePorts.next();
            RaftState.Peer unreachable = new RaftState.Peer("node-2." + UUID.randomUUID(), address, address, address);

            assertThat(changeTo(leader, List.of(leader.self(), unreachable)))
                    .failsWithin(TestCluster.TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining(address);
        }
    }

    private static CompletableFuture<RaftState> changeTo(RaftNode leader, List<RaftState.Peer> peers) {
        return TestCluster.administrator(leader).changeConfiguration(Optional.empty(), peers);
    }

    private static List<RaftNode> awaitNodesLeaderFirst(TestCluster cluster) {
        List<RaftNode> nodes = cluster.nodeIds().stream().map(cluster::node).toList();
        await().until(() -> nodes.stream().allMatch(node -> node.status().ready()));
        RaftNode leader = cluster.node(cluster.leader());
        return nodes.stream()
                .sorted(Comparator.comparing(node -> node != leader))
                .toList();
    }
}
