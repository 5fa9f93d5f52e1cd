package io.groupmembership.node.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class LargeEntryQueueTest {
    private static final int LARGE = 500_000;

    private record Timer(long dueNanos, Runnable task) {}

    private final List<Timer> timers = new ArrayList<>();
    private final Map<String, CompletableFuture<RaftClientReply>> appended = new LinkedHashMap<>();
    private long nowNanos;
    private long syncNanos;
    private final LargeEntryQueue queue = new LargeEntryQueue(
            () -> nowNanos, () -> syncNanos, nanos -> task -> timers.add(new Timer(nowNanos + nanos, task)));

    private static RaftClientRequest request(RaftClientRequest.Type type, int bytes) {
        return RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(RaftPeerId.valueOf("leader"))
                .setGroupId(RaftGroupId.randomId())
                .setMessage(Message.valueOf(ByteString.copyFrom(new byte[bytes])))
                .setType(type)
                .build();
    }

    private CompletableFuture<RaftClientReply> submit(String name, RaftClientRequest request) {
        return queue.submit(request, () -> appended.computeIfAbsent(name, _ -> new CompletableFuture<>()));
    }

    private CompletableFuture<RaftClientReply> write(String name, int bytes) {
        return submit(name, request(RaftClientRequest.writeRequestType(), bytes));
    }

    private void writeLarge(String... names) {
        for (String name : names) {
            var _ = write(name, LARGE);
        }
    }

    private void commit(String name) {
        RaftClientRequest any = request(RaftClientRequest.writeRequestType(), 0);
        Objects.requireNonNull(appended.get(name))
                .complete(RaftClientReply.newBuilder()
                        .setRequest(any)
                        .setSuccess()
                        .build());
        advance(0);
    }

    private void advance(long millis) {
        nowNanos += Duration.ofMillis(millis).toNanos();
        List<Timer> due =
                timers.stream().filter(one -> one.dueNanos <= nowNanos).toList();
        timers.removeAll(due);
        due.forEach(one -> one.task.run());
    }

    @Test
    void smallBatchesAndMessagesOvertakeALargeBatch() {
        writeLarge("first", "second");

        var _ = write("small", SendWindow.MIN_BYTES);
        var _ = submit("message", request(RaftClientRequest.staleReadRequestType(0), LARGE));

        assertThat(appended.keySet()).containsExactly("first", "small", "message");
    }

    @Test
    void afterAFastCommitSeveralAreAppendedTogether() {
        CompletableFuture<RaftClientReply> reply = write("a", LARGE);
        writeLarge("b", "c", "d", "e", "f");

        advance(10);
        commit("a");

        assertThat(reply.join().isSuccess()).isTrue();
        assertThat(appended.keySet()).containsExactly("a", "b", "c", "d", "e");
    }

    @Test
    void afterASlowCommitOneFollowsAfterAPause() {
        writeLarge("a", "b", "c");

        advance(1_500);
        commit("a");
        advance(499);
        assertThat(appended.keySet()).containsExactly("a");

        advance(1);
        assertThat(appended.keySet()).containsExactly("a", "b");
    }

    @Test
    void afterACommitThatWaitedForTheDiskSeveralAreAppendedAtOnce() {
        syncNanos = Duration.ofMillis(300).toNanos();
        writeLarge("a", "b", "c", "d", "e");

        advance(600);
        commit("a");

        assertThat(appended.keySet()).containsExactly("a", "b", "c", "d");
    }

    @Test
    void aSlowLinkCausesAPauseOnASlowDiskToo() {
        syncNanos = Duration.ofMillis(300).toNanos();
        writeLarge("a", "b", "c");

        advance(1_800);
        commit("a");
        advance(599);
        assertThat(appended.keySet()).containsExactly("a");

        advance(1);
        assertThat(appended.keySet()).containsExactly("a", "b");
    }

    @Test
    void aFailureMakesRoomButSaysNothingAboutTheLink() {
        CompletableFuture<RaftClientReply> reply = write("a", LARGE);
        writeLarge("b", "c");

        Objects.requireNonNull(appended.get("a")).completeExceptionally(new IOException("not the leader"));
        advance(0);

        assertThat(reply).isCompletedExceptionally();
        assertThat(appended.keySet()).containsExactly("a", "b");
    }

    @Test
    void aBatchThatHasWaitedTooLongIsNeverAppended() {
        writeLarge("a");
        CompletableFuture<RaftClientReply> late = write("late", LARGE);
        advance(5_001);
        writeLarge("b");

        commit("a");
        advance(1_000);

        assertThat(late.resultNow().isSuccess()).isFalse();
        assertThat(appended.keySet()).containsExactly("a", "b");
    }
}
