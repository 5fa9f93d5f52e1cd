package io.groupmembership.node.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.lease.Grant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class CommitQueuesTest {
    private static final Command.KvPut SMALL = put(8 * 1024);
    private static final Command.KvPut LARGE = put(8 * 1024 + 1);

    private final AtomicLong nowNanos = new AtomicLong();
    private final AtomicLong syncNanos = new AtomicLong();
    private final ManualLeader leader = new ManualLeader();
    private final CommitQueues queues = new CommitQueues(
            new GroupCommit.Limits(100, 8 << 20, Duration.ofHours(1).toNanos()),
            (batch, _) ->
                    batch.stream().map(_ -> Optional.<RuntimeException>empty()).toList(),
            leader,
            _ -> CompletableFuture.completedFuture(null),
            nowNanos::get,
            syncNanos::get);

    @BeforeEach
    void start() {
        queues.start();
    }

    @AfterEach
    void close() {
        queues.close();
    }

    private static Command.KvPut put(int bytes) {
        return new Command.KvPut("1", new byte[bytes], new KvCondition.Always());
    }

    private CompletableFuture<Result> submit(Command command) {
        return queues.submit(new CommandRequest(Optional.empty(), command));
    }

    private void advance(long millis) {
        nowNanos.addAndGet(Duration.ofMillis(millis).toNanos());
    }

    private static void assertRefused(CompletableFuture<Result> result, long retryAfterSeconds) {
        await().until(result::isDone);
        assertThat(result.exceptionNow())
                .isInstanceOfSatisfying(
                        OverloadedException.class,
                        refusal -> assertThat(refusal.retryAfter()).hasSeconds(retryAfterSeconds));
    }

    static Stream<Command> largeWrites() {
        GroupKey group = new GroupKey("default", "jobs");
        return Stream.of(
                LARGE,
                new Command.IfLeader(group, 1, LARGE),
                new Command.IfOwner(group, new Grant(0, 1), LARGE),
                new Command.Join(
                        group,
                        IntStream.range(0, 200)
                                .mapToObj(CommitQueuesTest::largeJoiner)
                                .toList()));
    }

    private static Command.Joiner largeJoiner(int number) {
        return new Command.Joiner(
                MemberSpec.of(
                        "m" + number,
                        "h:1",
                        HeartbeatMode.TCP,
                        "h:1",
                        Optional.empty(),
                        Map.of("note", "n".repeat(4_000))),
                OptionalLong.empty());
    }

    @ParameterizedTest
    @MethodSource("largeWrites")
    void otherRequestsDoNotWaitForALargeValue(Command large) {
        var _ = submit(large);
        long origin = leader.awaitBatch(0).origin();

        var _ = submit(SMALL);

        assertThat(leader.awaitBatch(1).origin()).isNotEqualTo(origin);
        assertThat(queues.stats().inFlight()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"0, 3, 6", "0, 8, 10", "300, 3, 6"})
    void afterASlowBatchLargeValuesAreRefusedForAWhile(long syncMillis, long tookSeconds, long refusedSeconds) {
        // given
        syncNanos.set(Duration.ofMillis(syncMillis).toNanos());
        var _ = submit(LARGE);
        leader.awaitBatch(0);
        advance(tookSeconds * 1_000);
        CompletableFuture<Result> queued = submit(LARGE);

        // when
        leader.answer(0);

        // then
        assertRefused(queued, refusedSeconds);
        advance(refusedSeconds * 1_000 - 1_000);
        assertRefused(submit(LARGE), 1);
        var _ = submit(SMALL);
        leader.awaitBatch(1);
        advance(1_000);
        var _ = submit(LARGE);
        assertThat(leader.awaitBatch(2).requests()).hasSize(1);
    }

    @Test
    void waitingForASlowDiskIsNoReasonToRefuse() {
        // given
        syncNanos.set(Duration.ofMillis(300).toNanos());
        var _ = submit(LARGE);
        leader.awaitBatch(0);
        CompletableFuture<Result> queued = submit(LARGE);

        // when
        advance(2_400);
        leader.answer(0);

        // then
        assertThat(queued).isNotDone();
        advance(100); // past the linger
        assertThat(leader.awaitBatch(1).requests()).hasSize(1);
    }

    @Test
    void aLargeValueThatHasWaitedForTwoSecondsIsRefusedButANewerOneIsSent() {
        // given
        Command.KvPut fillsABatch = put(500_000);
        var _ = submit(fillsABatch);
        leader.awaitBatch(0);
        List<CompletableFuture<Result>> queued = List.of(submit(fillsABatch), submit(fillsABatch));
        advance(1_000);
        leader.answer(0);
        advance(100); // past the linger
        leader.awaitBatch(1);
        CompletableFuture<Result> newer = submit(fillsABatch);

        // when
        advance(900);
        leader.answer(1);

        // then
        assertRefused(queued.getLast(), 2);
        leader.awaitBatch(2);
        leader.answer(2);
        assertThat(newer).succeedsWithin(Duration.ofSeconds(10));
    }
}
