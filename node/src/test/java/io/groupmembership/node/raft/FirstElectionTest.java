package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.node.raft.ratis.ElectionTimeout;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirstElectionTest {
    @Test
    void aCandidateWhosePeerIsSlowWaitsForItsVoteAsLongAsInAnyElection(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2);
                // accepts connections, and never answers
                var _ = new ServerSocket(cluster.member("node-2").peerPort(), 50, InetAddress.getLoopbackAddress())) {
            RaftServer.Division division = cluster.start("node-1").division().orElseThrow();
            Method timeout = division.getClass().getDeclaredMethod("getRandomElectionTimeout");
            timeout.setAccessible(true);

            await().atMost(TestCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat((TimeDuration) timeout.invoke(division))
                            .as("the wait for votes")
                            .isGreaterThanOrEqualTo(division.properties().minRpcTimeout()));
        }
    }

    /** With a longer timeout, it tells its leader that it is busy, and a blocked leader then keeps the lead. */
    @Test
    void aNodeThatCannotCatchUpReturnsToTheUsualElectionTimeout(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.SHORT_ELECTION_TIMEOUT)) {
            RaftServer.Division division = cluster.start("node-1").division().orElseThrow();

            assertThat(ElectionTimeout.factorWhileStarting(division, TimeUnit.SECONDS.toNanos(5)))
                    .isGreaterThan(1);
            assertThat(ElectionTimeout.factorWhileStarting(division, TimeUnit.SECONDS.toNanos(31)))
                    .isOne();
        }
    }

    @Test
    void aLeaderThatStillAppliesItsLogRefusesWritesButKeepsTheirStream(@TempDir Path directory) throws Exception {
        CompletableFuture<Boolean> mayApply = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.SHORT_ELECTION_TIMEOUT).startAll()) {
            cluster.register();
            String first = cluster.leader();
            String second = cluster.follower();
            // only the first can be elected again, because its log is longer
            RaftLog log = cluster.node(first).division().orElseThrow().getRaftLog();
            cluster.stop(second);
            long last = log.getFlushIndex();
            var _ = cluster.node(first).submit(new CommandRequest(Optional.empty(), new Command.NodeDown("other", 1)));
            await().until(() -> log.getFlushIndex() > last);
            cluster.stop(first);
            RaftNode leader = cluster.start(first);
            var _ = CompletableFuture.runAsync(() -> leader.read(_ -> mayApply.join()), Thread::startVirtualThread);
            cluster.start(second);
            RaftGroup group = leader.division().orElseThrow().getGroup();
            try (RaftClient client = RaftClient.newBuilder()
                    .setProperties(RaftSettings.client(TestCluster.TIMEOUT))
                    .setRaftGroup(group)
                    .build()) {
                await().atMost(TestCluster.TIMEOUT).until(() -> leader.role().isLeader());

                for (int call = 1; call <= 2; call++) {
                    RaftClientRequest write = RaftClientRequest.newBuilder()
                            .setClientId(client.getId())
                            .setServerId(
                                    RaftPeerId.valueOf(cluster.member(first).peerId()))
                            .setGroupId(group.getGroupId())
                            .setCallId(call)
                            .setMessage(Message.EMPTY)
                            .setType(RaftClientRequest.writeRequestType())
                            .build();
                    assertThat(client.getClientRpc()
                                    .sendRequestAsyncUnordered(write)
                                    .join()
                                    .isSuccess())
                            .isFalse();
                }
            } finally {
                mayApply.complete(true);
            }
        }
    }
}
