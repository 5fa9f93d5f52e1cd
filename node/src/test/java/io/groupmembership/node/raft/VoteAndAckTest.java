package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node neither appends nor confirms a leader's entries after it has voted in a later term. */
@Tag("slow")
class VoteAndAckTest {
    private static final long TERM = 10;
    private static final TermIndex FIRST = TermIndex.valueOf(TERM, 0);

    /** Holds back the node's requests for votes, as peers do that don't answer. */
    private final CompletableFuture<Boolean> othersAnswer =
            new CompletableFuture<Boolean>().completeOnTimeout(true, 2, TimeUnit.MINUTES);

    private final CompletableFuture<Thread> asking = new CompletableFuture<>();
    private TestCluster cluster;
    private RaftNode node;
    private RaftServer.Division division;
    private ScriptedPeer leader;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory, 3, Duration.ofMinutes(5));
        node = cluster.start("node-1");
        division = node.division().orElseThrow();
        leader = peer("node-2");
        // once it has had a leader, the node waits for the whole election timeout
        leader.send(leader.entries(TERM, TermIndex.INITIAL_VALUE, 1)).join();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (sender, _, arguments) -> {
            if (division.getId().equals(sender)
                    && arguments[0] instanceof RequestVoteRequestProto request
                    && request.getCandidateTerm() == TERM + 1) {
                asking.complete(Thread.currentThread());
                othersAnswer.join();
            }
            return false;
        });
    }

    @AfterEach
    void stop() {
        othersAnswer.complete(true);
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        leader.close();
        cluster.close();
    }

    private ScriptedPeer peer(String nodeId) {
        return new ScriptedPeer(cluster.member(nodeId).peerId(), node);
    }

    /** Makes the node a candidate in the next term, and returns the thread of that election. */
    private Thread becomeCandidate() throws Exception {
        new LeaderRequests(RaftPeerId.valueOf(cluster.member("node-2").peerId()), division).startElection();
        String asker =
                asking.get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS).getName();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> asker.startsWith(thread.getName() + "-"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aCandidateDoesNotAppendAnEntryAndAlsoVoteForALogWithoutIt() throws Exception {
        becomeCandidate();
        // an append could block one network thread, so the candidate repeats its request on several connections
        List<ScriptedPeer> candidate =
                Stream.generate(() -> peer("node-3")).limit(3).toList();
        try {
            CompletableFuture<AppendEntriesReplyProto> reply = leader.send(leader.entries(TERM + 2, FIRST, 1));
            await().atMost(TestCluster.TIMEOUT).until(() -> division.getInfo().getCurrentTerm() == TERM + 2);

            List<CompletableFuture<Boolean>> votes = candidate.stream()
                    .map(connection -> connection.askForVote(TERM + 3, FIRST))
                    .toList();
            await().atMost(TestCluster.TIMEOUT).until(() -> division.getInfo().getCurrentTerm() == TERM + 3);
            othersAnswer.complete(true);
            reply.join();

            assertThat(division.getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(TERM + 2, 1));
            assertThat(votes)
                    .map(CompletableFuture::join)
                    .as("votes for a log without the appended entry")
                    .containsOnly(false);
        } finally {
            candidate.forEach(ScriptedPeer::close);
        }
    }

    @Test
    void aCandidateAppendsWithoutWaitingForItsElection() throws Exception {
        Thread election = becomeCandidate();

        assertThat(leader.send(leader.entries(TERM + 2, FIRST, 1)).join().getResult())
                .isEqualTo(AppendResult.SUCCESS);

        assertThat(election.isAlive()).isTrue();
    }

    @Test
    void aVoteDuringTheFlushTurnsTheConfirmationIntoARefusal() throws Exception {
        try (HeldFlushes flushes = new HeldFlushes(division);
                ScriptedPeer candidate = peer("node-3")) {
            CompletableFuture<AppendEntriesReplyProto> reply = leader.send(leader.entries(TERM, FIRST, 1));
            flushes.awaitOne();

            assertThat(candidate
                            .askForVote(TERM + 2, TermIndex.valueOf(TERM, 1))
                            .join())
                    .isTrue();
            flushes.release();

            assertThat(reply.join().getResult()).as("the reply after the vote").isEqualTo(AppendResult.NOT_LEADER);
            assertThat(reply.join().getTerm()).isEqualTo(TERM + 2);
        }
    }
}
