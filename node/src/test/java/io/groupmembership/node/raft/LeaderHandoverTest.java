package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.protocol.api.RaftState;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Faults while a leader hands over its leadership, or leaves the cluster. */
@Tag("slow")
class LeaderHandoverTest {
    @TempDir
    private Path directory;

    @AfterEach
    void removeTheFault() {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
    }

    @Test
    void aLeaderAcceptsWritesAfterATransferThatFailsAtOnce() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            RaftNode leader = awaitLeaderOfReadyNodes(cluster);
            RaftServer.Division division = leader.division().orElseThrow();
            String transferee = cluster.follower();
            await().until(() -> Arrays.stream(division.getInfo().getFollowerMatchIndices())
                    .allMatch(match -> match == division.getRaftLog().getNextIndex() - 1));
            cluster.stop(transferee);
            // Ratis calls the transferee on another thread, which otherwise fails first only now and then
            Field executor = division.getClass().getDeclaredField("serverExecutor");
            executor.setAccessible(true);
            Object pool = executor.get(division);
            executor.set(division, MoreExecutors.newDirectExecutorService());

            assertThat(TestCluster.administrator(leader).transferLeadership(transferee))
                    .failsWithin(TestCluster.TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("COMPLETED_EXCEPTIONALLY");
            executor.set(division, pool);

            Command put = new Command.KvPut("default/key", new byte[1], new KvCondition.Always());
            assertThat(leader.submit(new CommandRequest(Optional.empty(), put)))
                    .as("a write after the transfer")
                    .succeedsWithin(TestCluster.TIMEOUT);
        }
    }

    /** A leader that has removed itself closes like this, and may be told to stop at that moment. */
    @Test
    void aDivisionClosesUnderItsLockAlthoughATransferWaitsForThat() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            RaftNode leader = awaitLeaderOfReadyNodes(cluster);
            RaftServer.Division division = leader.division().orElseThrow();
            String transferee = cluster.follower();
            Runnable transfer = () -> {
                var _ = TestCluster.administrator(leader).transferLeadership(transferee);
            };
            assertClosesUnderItsLock(
                    division, () -> Thread.ofPlatform().daemon().start(transfer), "transferLeadershipAsync");
        }
    }

    @Test
    void aDivisionClosesUnderItsLockAlthoughAnAppenderNeedsThatForASnapshot() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            RaftServer.Division division =
                    awaitLeaderOfReadyNodes(cluster).division().orElseThrow();
            // an appender takes the lock like this to build a chunk
            Runnable needLock =
                    () -> CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (_, _, _) -> {
                        synchronized (division) {
                            return false;
                        }
                    });

            assertClosesUnderItsLock(division, needLock, "LogAppenderDaemon.run");
        }
    }

    /** Closes the division once a thread waits for its lock within the named method. */
    private static void assertClosesUnderItsLock(RaftServer.Division division, Runnable needLock, String method)
            throws InterruptedException {
        Thread closing = Thread.ofPlatform().daemon().start(() -> {
            synchronized (division) {
                needLock.run();
                await().until(() -> isBlockedIn(method));
                division.close();
            }
        });

        boolean hasClosed = closing.join(TestCluster.TIMEOUT);
        closing.interrupt();
        assertThat(hasClosed).as("the division has closed").isTrue();
        assertThat(division.getInfo().isAlive()).isFalse();
    }

    private static boolean isBlockedIn(String method) {
        return Thread.getAllStackTraces().entrySet().stream()
                .anyMatch(thread -> thread.getKey().getState() == Thread.State.BLOCKED
                        && Arrays.toString(thread.getValue()).contains(method));
    }

    @Test
    void aLeaderRemovesItselfAlthoughAnAppenderFailsAtTheLastEntry() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            RaftNode leader = awaitLeaderOfReadyNodes(cluster);
            RaftServer.Division division = leader.division().orElseThrow();
            List<RaftState.Peer> others = leader.status().state().peers().stream()
                    .filter(peer -> !peer.equals(leader.self()))
                    .toList();
            AtomicBoolean hasFailed = new AtomicBoolean();
            CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (_, _, arguments) -> {
                if (arguments[0] instanceof AppendEntriesRequestProto request
                        && hasFinalConfiguration(request)
                        && hasFailed.compareAndSet(false, true)) {
                    // the leader counts its followers when the other one confirms the entry
                    long index = division.getRaftConf().getLogEntryIndex();
                    await().until(() -> Arrays.stream(division.getInfo().getFollowerMatchIndices())
                            .anyMatch(match -> match >= index));
                    throw new IllegalStateException("the test fails this appender");
                }
                return false;
            });

            assertThat(TestCluster.administrator(leader).changeConfiguration(Optional.empty(), others))
                    .as("the leader's removal")
                    .succeedsWithin(TestCluster.TIMEOUT);
            assertThat(hasFailed).isTrue();
            // stopping a leader while Ratis is about to close it would deadlock
            await("the removed leader exits").until(() -> !cluster.exits().isEmpty());
        }
    }

    private static RaftNode awaitLeaderOfReadyNodes(TestCluster cluster) {
        await().until(() -> cluster.nodeIds().stream()
                .allMatch(id -> cluster.node(id).status().ready()));
        return cluster.node(cluster.leader());
    }

    private static boolean hasFinalConfiguration(AppendEntriesRequestProto request) {
        return request.getEntriesList().stream()
                .anyMatch(entry -> entry.getConfigurationEntry().getPeersCount() == 2
                        && entry.getConfigurationEntry().getOldPeersCount() == 0);
    }
}
