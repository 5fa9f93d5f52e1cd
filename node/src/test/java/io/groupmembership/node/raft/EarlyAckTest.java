package io.groupmembership.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower relies on an entry only after its log has flushed it. */
@Tag("slow")
class EarlyAckTest {
    private static final int ENTRIES = 20;
    private static final int ROUNDS = 20;
    private static final long TERM = 10;

    private TestCluster cluster;
    private RaftServer server;
    private RaftServer.Division division;
    private ScriptedPeer leader;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory, 3, Duration.ofMinutes(5));
        RaftNode node = cluster.start("node-1");
        server = node.server().orElseThrow();
        division = node.division().orElseThrow();
        leader = new ScriptedPeer(cluster.member("node-2").peerId(), node);
    }

    @AfterEach
    void stop() {
        leader.close();
        cluster.close();
    }

    @Test
    void newAndReplacingEntriesAreConfirmedAfterTheirFlush() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            long term = TERM + 2L * round;
            long first = (long) round * ENTRIES;

            assertThat(countEarly(term, TermIndex.valueOf(term - 1, first - 1), ENTRIES))
                    .as("new entries that were confirmed early")
                    .isZero();
            // the next leader has only the first of these entries
            assertThat(countEarly(term + 1, TermIndex.valueOf(term, first), ENTRIES - 1))
                    .as("replacing entries that were confirmed early")
                    .isZero();
        }
    }

    /** Sends a request for each entry without waiting, as a leader does, and counts the replies before the flush. */
    private long countEarly(long term, TermIndex previous, int count) throws IOException {
        List<CompletableFuture<Boolean>> early = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            TermIndex before = i == 0 ? previous : TermIndex.valueOf(term, previous.getIndex() + i);
            early.add(append(leader.entries(term, before, 1)).thenApply(reply -> {
                assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
                return reply.getMatchIndex() > division.getRaftLog().getFlushIndex();
            }));
        }
        return early.stream().filter(CompletableFuture::join).count();
    }

    @Test
    void aRepeatedEntryIsConfirmedAfterItsFlush() throws Exception {
        append(leader.entries(TERM, TermIndex.INITIAL_VALUE, 1)).join();
        AppendEntriesRequestProto.Builder request = leader.entries(TERM, TermIndex.valueOf(TERM, 0), 1);
        try (HeldFlushes flushes = new HeldFlushes(division)) {
            var _ = append(request);
            flushes.awaitOne();

            CompletableFuture<AppendEntriesReplyProto> repeated = append(request);

            assertThat(repeated.copy()).as("the reply before the flush").failsWithin(Duration.ofSeconds(1));
            flushes.release();
            assertThat(repeated.join().getResult()).isEqualTo(AppendResult.SUCCESS);
        }
    }

    @Test
    void aReplacingEntryIsCommittedAfterItsFlush() throws Exception {
        AppendEntriesRequestProto.Builder heartbeat =
                leader.entries(TERM + 1, TermIndex.valueOf(TERM + 1, 2), 0).setLeaderCommit(2);
        append(leader.entries(TERM, TermIndex.INITIAL_VALUE, ENTRIES)).join();
        try (HeldFlushes flushes = new HeldFlushes(division)) {
            CompletableFuture<?> replaced = replaceDuringAFlush(flushes);

            append(heartbeat).join();

            assertThat(division.getRaftLog().getLastCommittedIndex())
                    .as("the commit index before the flush")
                    .isNegative();
            flushes.release();
            replaced.join();
            append(heartbeat).join();
            assertThat(division.getRaftLog().getLastCommittedIndex()).isEqualTo(2);
        }
    }

    /** As the leader, it would count the flush index of the replaced entries for its own. */
    @Test
    void aNodeAsksForNoVotesWhileItReplacesEntries() throws Exception {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(
                        leader.entries(TERM, TermIndex.INITIAL_VALUE, 0).getServerRequest())
                .build();
        append(leader.entries(TERM, TermIndex.INITIAL_VALUE, ENTRIES)).join();
        try (HeldFlushes flushes = new HeldFlushes(division)) {
            var _ = replaceDuringAFlush(flushes);

            assertThatThrownBy(() -> server.getServerRpc().requestVote(request))
                    .hasMessageContaining("still replacing entries");
        }
    }

    @Test
    void aNodeSyncsItsLogBeforeItStarts() throws IOException {
        append(leader.entries(TERM, TermIndex.INITIAL_VALUE, 1)).join();
        Path current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        cluster.stop("node-1");
        try (FlushedPaths flushed = new FlushedPaths()) {
            cluster.start("node-1");
            flushed.mark();

            assertThat(flushed.stopAndSplitAtMarks(current).getFirst())
                    .as("syncs during the start")
                    .contains("log_inprogress_0");
        }
    }

    /** Replaces all entries but the first with two others. The log's writer is busy, so it has not truncated yet. */
    private CompletableFuture<?> replaceDuringAFlush(HeldFlushes flushes) throws IOException {
        var _ = append(leader.entries(TERM, TermIndex.valueOf(TERM, ENTRIES - 1), 1));
        flushes.awaitOne();
        return append(leader.entries(TERM + 1, TermIndex.valueOf(TERM, 0), 2));
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto.Builder request)
            throws IOException {
        return server.appendEntriesAsync(request.build()).orTimeout(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
