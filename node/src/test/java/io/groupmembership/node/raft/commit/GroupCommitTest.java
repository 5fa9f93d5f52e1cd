package io.groupmembership.node.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.node.raft.replica.ClusterFullException;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.PodRun;
import io.netty.channel.DefaultEventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GroupCommitTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration REQUEST_TIMEOUT = Duration.ofHours(1);
    private static final int QUEUE_BYTES = 4 << 20;
    private static final int TOO_LARGE = -1;
    private static final GroupKey GROUP = new GroupKey("default", "web");

    private final AtomicLong skippedNanos = new AtomicLong();
    private final ManualLeader leader = new ManualLeader();
    private final CompletableFuture<Void> applied = CompletableFuture.completedFuture(null);
    private GroupCommit commit = started(10_000);

    private long nanos() {
        return System.nanoTime() + skippedNanos.get();
    }

    private GroupCommit started(int queueCapacity) {
        return started(queueCapacity, this::nanos);
    }

    private GroupCommit started(int queueCapacity, LongSupplier clock) {
        GroupCommit made = new GroupCommit(
                7,
                new GroupCommit.Limits(queueCapacity, QUEUE_BYTES, REQUEST_TIMEOUT.toNanos()),
                this::refusals,
                leader,
                index -> applied,
                clock,
                () -> 0);
        made.start();
        return made;
    }

    private List<Optional<RuntimeException>> refusals(List<CommandRequest> batch, CompletableFuture<?> settled) {
        return batch.stream()
                .map(request -> Optional.<RuntimeException>of(new ClusterFullException("full"))
                        .filter(_ -> request.command() instanceof Command.KvPut put
                                && put.key().equals("" + TOO_LARGE)))
                .toList();
    }

    @AfterEach
    void close() {
        commit.close();
    }

    private static CommandRequest put(int key) {
        return new CommandRequest(
                Optional.empty(), new Command.KvPut(String.valueOf(key), new byte[0], new KvCondition.Always()));
    }

    @Test
    void largeValuesFillTheQueueByTheirBytesButLeaveRoomForADeletion() {
        var _ = commit.submit(put(0));
        leader.awaitBatch(0);
        CommandRequest large = new CommandRequest(
                Optional.empty(), new Command.KvPut("1", new byte[512 << 10], new KvCondition.Always()));
        for (int i = 0; i < 8; i++) {
            assertThat(commit.submit(large)).isNotDone();
        }

        assertThat(commit.submit(large).exceptionNow()).isInstanceOf(OverloadedException.class);
        assertThat(commit.submit(
                        new CommandRequest(Optional.empty(), new Command.KvDelete("1", new KvCondition.Always()))))
                .isNotDone();

        leader.answer(0);
        leader.awaitBatch(1);
        assertThat(commit.submit(put(2)))
                .as("a write after the queue has moved")
                .isNotDone();
    }

    @Test
    void aHandoverGoesWithTheNextBatchHoweverManyValuesWait() {
        var _ = commit.submit(put(0));
        leader.awaitBatch(0);
        for (int i = 1; i < 8; i++) {
            var _ = commit.submit(new CommandRequest(
                    Optional.empty(), new Command.KvPut("" + i, new byte[512 << 10], new KvCondition.Always())));
        }
        CommandRequest leave = new CommandRequest(
                Optional.empty(), new Command.Leave(new GroupKey("default", "ours"), "a", OptionalLong.of(1)));
        var _ = commit.submit(leave);

        leader.answer(0);

        assertThat(leader.awaitBatch(1).requests()).hasSize(2).endsWith(leave);
        assertThat(commit.stats().queued()).isEqualTo(6);
    }

    @Test
    void afterASlowBatchTheNextIsSmall() {
        var _ = commit.submit(put(0));
        leader.awaitBatch(0);
        for (int i = 1; i <= 100; i++) {
            var _ = commit.submit(new CommandRequest(
                    Optional.empty(), new Command.KvPut("" + i, new byte[8_000], new KvCondition.Always())));
        }

        for (int batch = 0; batch < 2; batch++) {
            skippedNanos.addAndGet(Duration.ofSeconds(1).toNanos());
            leader.answer(batch);
            assertThat(leader.awaitBatch(batch + 1).requests()).hasSize(8);
        }
    }

    @Test
    void aRefusedRequestStaysOutOfTheLog() throws Exception {
        assertThat(commit.submit(put(TOO_LARGE)))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(ClusterFullException.class);
        var _ = commit.submit(put(0));
        assertThat(leader.awaitBatch(0).requests()).hasSize(1);
        CompletableFuture<Result> refused = commit.submit(put(TOO_LARGE));
        CompletableFuture<Result> admitted = commit.submit(put(2));

        leader.answer(0);

        assertThat(leader.awaitBatch(1).requests()).hasSize(1);
        leader.answer(1);
        assertThat(get(admitted)).isEqualTo(new Result.Written(2, true));
        assertThat(refused).isCompletedExceptionally();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void anIdleNodeSendsARequestAtOnce() throws Exception {
        CompletableFuture<Result> result = commit.submit(put(1));
        assertThat(leader.awaitBatch(0).requests()).hasSize(1);
        assertThat(commit.stats().answered()).isZero();
        leader.answer(0);
        assertThat(get(result)).isEqualTo(new Result.Written(1, true));
        assertThat(commit.stats().answered()).isEqualTo(1);
        assertThat(commit.stats().answeredNanos()).isPositive();
    }

    @Test
    void aBlockedEventLoopDoesNotStopTheRequestsOfOtherThreads() throws Exception {
        DefaultEventLoop loop = new DefaultEventLoop();
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try {
            // given
            loop.execute(() -> {
                var _ = commit.submit(put(1));
            });
            loop.execute(unblocked::join);
            leader.awaitBatch(0);
            var _ = commit.submit(put(2));
            var _ = commit.submit(put(3));

            // when
            leader.answer(0);

            // then
            assertThat(leader.awaitBatch(1).requests()).hasSize(2);
        } finally {
            unblocked.complete(null);
            var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    @Test
    void everyRequestOfABatchGetsItsOwnResult() throws Exception {
        List<CompletableFuture<Result>> results = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            results.add(commit.submit(put(i)));
        }
        int batches = 0;
        for (int sent = 0; sent < 3_000; batches++) {
            sent += leader.awaitBatch(batches).requests().size();
            assertThat(leader.awaitBatch(batches).requests().size()).isLessThanOrEqualTo(GroupCommit.MAX_REQUESTS);
            leader.answer(batches);
        }
        for (int i = 0; i < 3_000; i++) {
            assertThat(get(results.get(i))).isEqualTo(new Result.Written(i, true));
        }
    }

    @Test
    void aRequestIsSentEvenIfTheOtherCallersDoNotComeBack() throws Exception {
        var _ = commit.submit(put(0));
        leader.awaitBatch(0);
        for (int i = 1; i <= 5; i++) {
            var _ = commit.submit(put(i));
        }
        leader.answer(0);
        assertThat(leader.awaitBatch(1).requests()).hasSize(5);
        leader.answer(1);

        var _ = commit.submit(put(6));

        assertThat(leader.awaitBatch(2).requests()).hasSize(1);
    }

    @Test
    void aLonePodWaitsForNothingAndTheNextOnesShareAnEntry() throws Exception {
        joinFirstPodWhileTimeStands();

        var _ = commit.submit(joinOfPod(true, OptionalLong.empty()));
        await().during(Duration.ofMillis(200)).until(() -> leader.taken.size() == 1);
        var _ = commit.submit(joinOfPod(true, OptionalLong.empty()));
        skippedNanos.set(PodJoinPacer.PERIOD_NANOS);

        assertThat(leader.awaitBatch(1).requests()).hasSize(2);
    }

    static List<CommandRequest> urgentRequests() {
        return List.of(
                put(1),
                new CommandRequest(Optional.empty(), new Command.Leave(GROUP, "a", OptionalLong.empty())),
                joinOfPod(false, OptionalLong.empty()),
                joinOfPod(true, OptionalLong.of(1)));
    }

    @ParameterizedTest
    @MethodSource("urgentRequests")
    void noOtherRequestWaitsForNewPods(CommandRequest urgent) throws Exception {
        joinFirstPodWhileTimeStands();
        var _ = commit.submit(joinOfPod(true, OptionalLong.empty()));

        var _ = commit.submit(urgent);

        assertThat(leader.awaitBatch(1).requests()).hasSize(2);
    }

    private void joinFirstPodWhileTimeStands() throws Exception {
        commit.close();
        commit = started(100, skippedNanos::get);
        CompletableFuture<Result> joined = commit.submit(joinOfPod(true, OptionalLong.empty()));
        leader.awaitBatch(0);
        leader.answer(0);
        get(joined);
    }

    private static CommandRequest joinOfPod(boolean isNewRun, OptionalLong replaces) {
        MemberSpec pod = MemberSpec.of(
                "pod",
                "h:1",
                HeartbeatMode.UDP,
                "h:1",
                Optional.of(new UUID(1, 1)),
                isNewRun ? Map.of(PodRun.METADATA, "app=1") : Map.of());
        return new CommandRequest(
                Optional.empty(), new Command.Join(GROUP, List.of(new Command.Joiner(pod, replaces))));
    }

    @Test
    void oneBarrierServesEveryReaderThatWaits() throws Exception {
        CompletableFuture<Void> first = commit.barrier();
        leader.awaitBatch(0);
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            readers.add(commit.barrier());
        }
        leader.answer(0);
        get(first);
        leader.awaitBatch(1);
        leader.answer(1);
        for (CompletableFuture<Void> reader : readers) {
            get(reader);
        }
        assertThat(leader.taken).hasSize(2);
    }

    @Test
    void aReaderIsNotServedByABatchThatWasSentBeforeItCame() throws Exception {
        commit.submit(put(1)).isDone();
        leader.awaitBatch(0);
        CompletableFuture<Void> reader = commit.barrier();
        leader.answer(0);
        leader.awaitBatch(1);
        assertThat(reader).isNotDone();
        leader.answer(1);
        get(reader);
    }

    @Test
    void aReaderWaitsUntilThisNodeHasAppliedItsBarrier() throws Exception {
        commit.close();
        CompletableFuture<Void> caughtUp = new CompletableFuture<>();
        commit = new GroupCommit(
                7,
                new GroupCommit.Limits(100, QUEUE_BYTES, TIMEOUT.toNanos()),
                this::refusals,
                leader,
                index -> caughtUp,
                this::nanos,
                () -> 0);
        commit.start();
        CompletableFuture<Void> reader = commit.barrier();
        leader.awaitBatch(0);
        leader.answer(0);
        assertThat(reader).isNotDone();
        caughtUp.complete(null);
        get(reader);
    }

    @Test
    void requestsThatArriveDuringABatchAreSentTogetherOnceItIsAnswered() throws Exception {
        CompletableFuture<Result> first = commit.submit(put(1));
        Batch batch = leader.awaitBatch(0);
        CompletableFuture<Result> second = commit.submit(put(2));
        CompletableFuture<Result> third = commit.submit(put(3));
        leader.answer(0);
        get(first);
        Batch next = leader.awaitBatch(1);
        assertThat(next.requests()).hasSize(2);
        assertThat(next.lowestPending()).isEqualTo(next.sequence()).isGreaterThan(batch.sequence());
        leader.answer(1);
        get(second);
        get(third);
    }

    @Test
    void aRequestThatNobodyAnswersEndsInTimeWithAnUnknownOutcome() {
        CompletableFuture<Result> result = commit.submit(put(1));
        leader.awaitBatch(0);

        skippedNanos.set(REQUEST_TIMEOUT.toNanos());

        assertThatThrownBy(() -> get(result))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        UnavailableException.class,
                        e -> assertThat(e.outcomeUnknown()).isTrue());
        assertThat(leader.taken.getFirst().wanted().getAsBoolean())
                .as("it is not sent again")
                .isFalse();
    }

    @Test
    void aRequestThatNeverLeftTheQueueEndsInTimeAndSaysThatNothingWasDone() {
        commit.close();
        commit = started(100_000);
        List<CompletableFuture<Result>> results = new ArrayList<>();
        int room = GroupCommit.MAX_REQUESTS;
        for (int i = 0; i < room + 1; i++) {
            results.add(commit.submit(put(i)));
        }
        skippedNanos.set(REQUEST_TIMEOUT.toNanos());
        assertThatThrownBy(() -> get(results.getLast()))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        UnavailableException.class,
                        e -> assertThat(e.outcomeUnknown()).isFalse())
                .hasMessageContaining("nothing was done");
    }

    @Test
    void aStoppingNodeRefusesWaitingAndNewRequests() {
        commit.close();
        assertThatThrownBy(() -> get(commit.submit(put(1))))
                .cause()
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("shutting down");
        assertThatThrownBy(() -> get(commit.barrier())).cause().isInstanceOf(UnavailableException.class);
    }
}
