package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LostReplyDetectorTest {
    @AfterEach
    void removeTheFault() {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
    }

    /** The tenths of a second at which entry 7 is sent again. */
    private static List<Long> repeats(long stored, boolean nothingFollows) {
        LostReplyDetector answer = new LostReplyDetector();
        return LongStream.range(0, 15)
                .filter(tenth -> answer.checkResend(7, stored, nothingFollows, tenth * 100_000_000))
                .boxed()
                .toList();
    }

    @Test
    void anEntryIsRepeatedOnlyWhileItIsUnconfirmedAndNothingFollows() {
        assertThat(repeats(6, true)).containsExactly(6L, 13L);
        assertThat(repeats(7, true)).isEmpty();
        assertThat(repeats(6, false)).isEmpty();
    }

    /** A new leader appends nothing until its first entry is committed, so no later answer would make up for it. */
    @Test
    void theLastEntryIsCommittedAlthoughItsAnswerIsLost(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2, Duration.ofSeconds(1)).startAll()) {
            RaftNode leader = cluster.node(cluster.leader());
            RaftNode other = cluster.node(cluster.follower());
            await().atMost(TestCluster.TIMEOUT).until(() -> other.status().ready());
            RaftServer.Division follower = other.division().orElseThrow();
            AtomicBoolean lost = new AtomicBoolean();
            CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (_, _, arguments) -> {
                if (arguments[0] instanceof AppendEntriesRequestProto request
                        && request.getEntriesCount() > 0
                        && !lost.getAndSet(true)) {
                    deliver(request, follower);
                    throw new IllegalStateException("the follower has the entry, but the leader gets no answer");
                }
                return false;
            });

            Command up = new Command.NodeUp("n", "http://h:1", "h:1", NodeRecord.hashKey("n", "http://h:1", "test"));

            assertThat(leader.submitInTerm(leader.status().state().term(), up)).succeedsWithin(TestCluster.TIMEOUT);
            assertThat(lost).isTrue();
        }
    }

    private static void deliver(AppendEntriesRequestProto request, RaftServer.Division follower) {
        try {
            assertThat(follower.getRaftServer().appendEntries(request).getResult())
                    .isEqualTo(AppendResult.SUCCESS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
