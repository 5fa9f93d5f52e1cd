package io.groupmembership.node.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import io.netty.channel.DefaultEventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadIndexRoundsTest {
    private static final List<String> VOTERS = List.of("a", "b", "c");
    private static final int CAPACITY = 10;

    /** What the leader was asked, in order; each is answered by the test. */
    private final List<CompletableFuture<LogPosition>> positions = new ArrayList<>();

    private final List<Long> awaited = new ArrayList<>();
    private final List<CompletableFuture<Void>> entries = new ArrayList<>();
    private final ReadIndexRounds reads = new ReadIndexRounds(
            new Peers(),
            index -> {
                awaited.add(index);
                return CompletableFuture.completedFuture(null);
            },
            () -> {
                entries.add(new CompletableFuture<>());
                return entries.getLast();
            },
            CAPACITY,
            () -> 0);

    private final class Peers implements ReadIndexRounds.Peers {
        @Override
        public String self() {
            return "a";
        }

        @Override
        public Optional<String> leader() {
            return Optional.of("b");
        }

        @Override
        public LogPosition position() {
            return new LogPosition(VOTERS, 3, LogPosition.NOT_LEADING);
        }

        @Override
        public CompletableFuture<LogPosition> requestPosition(String peer) {
            assertThat(peer).isEqualTo("b");
            positions.add(new CompletableFuture<>());
            return positions.getLast();
        }
    }

    private static LogPosition committed(long index) {
        return new LogPosition(VOTERS, 3, index);
    }

    @Test
    void aReadWaitsForWhatTheLeaderHasCommittedAndWritesNothing() {
        CompletableFuture<Void> read = reads.barrier();
        assertThat(read).isNotDone();

        positions.getFirst().complete(committed(17));

        assertThat(read).isCompleted();
        assertThat(awaited).containsExactly(17L);
        assertThat(entries).isEmpty();
    }

    @Test
    void readsThatAnEventLoopHandlesInOnePassShareAQuestionThatIsAskedAfterThem() throws Exception {
        DefaultEventLoop loop = new DefaultEventLoop();
        try {
            List<CompletableFuture<Void>> together = loop.submit(() -> {
                        List<CompletableFuture<Void>> begun =
                                List.of(reads.barrier(), reads.barrier(), reads.barrier());
                        assertThat(positions).isEmpty();
                        return begun;
                    })
                    .get(10, TimeUnit.SECONDS);
            assertThat(loop.submit(positions::size).get(10, TimeUnit.SECONDS)).isEqualTo(1);

            positions.getFirst().complete(committed(17));

            assertThat(together).allMatch(CompletableFuture::isDone);
        } finally {
            var _ = loop.shutdownGracefully();
        }
    }

    @Test
    void aReadThatArrivesDuringARoundIsServedByALaterOne() {
        CompletableFuture<Void> first = reads.barrier();
        CompletableFuture<Void> second = reads.barrier();
        CompletableFuture<Void> third = reads.barrier();
        CompletableFuture<Void> fourth = reads.barrier();
        assertThat(positions).hasSize(2);

        positions.getFirst().complete(committed(17));

        assertThat(first).isCompleted();
        assertThat(positions).hasSize(3);
        assertThat(List.of(second, third, fourth)).noneMatch(CompletableFuture::isDone);
        positions.getLast().complete(committed(18));
        assertThat(third).isCompleted();
        assertThat(fourth).isCompleted();
        assertThat(second).isNotDone();
    }

    @Test
    void ifNoLeaderAnswersThisReadAndTheNextGoThroughTheLog() {
        CompletableFuture<Void> read = reads.barrier();

        positions.getFirst().complete(new LogPosition(VOTERS, 3, LogPosition.NOT_LEADING));

        assertThat(read).isNotDone();
        assertThat(entries).hasSize(1);
        CompletableFuture<Void> next = reads.barrier();
        assertThat(positions).hasSize(1);
        entries.forEach(entry -> entry.complete(null));
        assertThat(read).isCompleted();
        assertThat(next).isCompleted();
    }

    @Test
    void aReadThatTheLogCantServeFailsWithItsReason() {
        CompletableFuture<Void> read = reads.barrier();
        positions.getFirst().completeExceptionally(new IllegalStateException("no such method"));

        entries.getFirst().completeExceptionally(new UnavailableException("no majority", false));

        assertThatThrownBy(() -> read.get(1, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(UnavailableException.class);
    }

    @Test
    void aReadBeyondTheWaitingLimitIsRefusedAtOnce() {
        for (int i = 0; i < 2 + CAPACITY; i++) {
            assertThat(reads.barrier()).isNotDone();
        }

        assertThatThrownBy(() -> reads.barrier().get(1, TimeUnit.SECONDS))
                .hasCauseInstanceOf(OverloadedException.class);
    }
}
