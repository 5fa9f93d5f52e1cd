package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An append holds the division's lock, so the test holds it too, in order to make that moment last. */
@Tag("slow")
class ElectionLockTest {
    private static final long TERM = 10;

    @AfterEach
    void stopHolding() {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
    }

    @Test
    void aNodeThatHasWonItsPreVoteDoesNotVoteForItselfDuringAnAppend(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2, Duration.ofMinutes(5))) {
            RaftPeerId own = RaftPeerId.valueOf(cluster.member("node-1").peerId());
            CompletableFuture<Boolean> isLocked =
                    new CompletableFuture<Boolean>().completeOnTimeout(true, 2, TimeUnit.MINUTES);
            CompletableFuture<Boolean> isAsking = new CompletableFuture<>();
            CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (sender, _, _) -> {
                if (!own.equals(sender)) {
                    throw new IllegalStateException("only node-1 may win a pre-vote");
                }
                isAsking.complete(true);
                return isLocked.join();
            });
            RaftServer.Division other = cluster.start("node-2").division().orElseThrow();
            RaftNode node = cluster.start("node-1");
            RaftServer.Division division = node.division().orElseThrow();
            isAsking.get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            CompletableFuture<AppendEntriesReplyProto> reply;
            Thread election;
            synchronized (division) {
                isLocked.complete(true);
                election = await().atMost(TestCluster.TIMEOUT)
                        .until(() -> blockedElection(own), Optional::isPresent)
                        .orElseThrow();
                assertThat(division.getInfo().getCurrentTerm())
                        .as("the term while the lock is held")
                        .isZero();
                reply = node.server()
                        .orElseThrow()
                        .appendEntriesAsync(new LeaderRequests(other.getId(), division)
                                .after(0, -1)
                                .setLeaderTerm(TERM)
                                .setLeaderCommit(-1)
                                .addEntries(LogProtoUtils.toLogEntryProto(-1, TERM, 0))
                                .build());
            }

            assertThat(election.join(TestCluster.TIMEOUT)).isTrue();
            assertThat(reply.get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .getResult())
                    .isEqualTo(AppendResult.SUCCESS);
            assertThat(division.getInfo().getCurrentTerm()).isEqualTo(TERM);
            assertThat(cluster.exits()).isEmpty();
        }
    }

    private static Optional<Thread> blockedElection(RaftPeerId node) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches(node + ".*LeaderElection\\d+")
                        && thread.getState() == Thread.State.BLOCKED)
                .findFirst();
    }
}
