package io.groupmembership.node.raft.ratis;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto.TypeCase;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;

/**
 * Makes large batches wait at the leader, where small ones can still overtake them. Once in the log, they would delay
 * all later entries. Only the leader can do this, because a node does not know what the others are sending. Thread-safe.
 *
 * <ol>
 *   <li>A batch of up to {@link SendWindow#MIN_BYTES} is appended at once.
 *   <li>Larger ones are appended in the order of their arrival, while the uncommitted ones fit into the
 *       {@link SendWindow}. One always fits.
 *   <li>If one was slow, it keeps its room for a third as long again. So the nodes renew their leases before the next.
 *   <li>A batch that has waited for five seconds is refused. Its node sends it again if a client still waits for it.
 * </ol>
 */
public final class LargeEntryQueue {
    private static final long MAX_WAIT_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** A leader that can't commit steps down much sooner, which fails its entries. */
    private static final long COMMIT_TIMEOUT_SECONDS = 60;

    private final LongSupplier clock;
    private final LongFunction<Executor> afterNanos;
    private final SendWindow window;
    private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
    private long appendedBytes;

    private record Waiting(
            RaftClientRequest request,
            Supplier<CompletableFuture<RaftClientReply>> append,
            long sinceNanos,
            CompletableFuture<RaftClientReply> reply) {}

    /** Appending can block, so the next batch does not use the thread that has applied the last one. */
    public LargeEntryQueue() {
        this(
                System::nanoTime,
                LogSyncTimer.INSTANCE::syncNanos,
                nanos -> CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Thread::startVirtualThread));
    }

    LargeEntryQueue(LongSupplier clock, LongSupplier syncNanos, LongFunction<Executor> afterNanos) {
        this.clock = clock;
        this.window = new SendWindow(8, syncNanos);
        this.afterNanos = afterNanos;
    }

    /** @param append passes the request to Ratis */
    CompletableFuture<RaftClientReply> submit(
            RaftClientRequest request, Supplier<CompletableFuture<RaftClientReply>> append) {
        if (!request.is(TypeCase.WRITE)) {
            return append.get();
        }
        if (size(request) <= SendWindow.MIN_BYTES) {
            long startNanos = clock.getAsLong();
            CompletableFuture<RaftClientReply> reply = append.get();
            var _ = reply.thenAccept(answer -> onSmallBatchEnded(answer, startNanos));
            return reply;
        }
        Waiting batch = new Waiting(request, append, clock.getAsLong(), new CompletableFuture<>());
        synchronized (this) {
            queue.add(batch);
        }
        takeDue().forEach(Runnable::run);
        return batch.reply;
    }

    /** Returns what to do for the batches that leave the queue now. The caller does that without the lock. */
    private synchronized List<Runnable> takeDue() {
        List<Runnable> due = new ArrayList<>();
        long now = clock.getAsLong();
        while (!queue.isEmpty()) {
            Waiting next = queue.getFirst();
            long total = appendedBytes + size(next.request);
            if (now - next.sinceNanos > MAX_WAIT_NANOS) {
                due.add(() -> next.reply.complete(SameThreadRequests.refusal(next.request)));
            } else if (appendedBytes == 0 || total <= window.bytes(now)) {
                appendedBytes = total;
                due.add(() -> append(next, total));
            } else {
                break;
            }
            queue.removeFirst();
        }
        return due;
    }

    /** @param totalBytes the size of this batch and of the uncommitted ones before it */
    private void append(Waiting batch, long totalBytes) {
        long startNanos = clock.getAsLong();
        int bytes = size(batch.request);
        var _ = batch.append
                .get()
                .copy()
                .orTimeout(COMMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .whenComplete((reply, failure) -> {
                    long pauseNanos = failure == null && reply.isSuccess() ? onCommitted(totalBytes, startNanos) : 0;
                    afterNanos.apply(pauseNanos).execute(() -> release(bytes));
                    if (failure == null) {
                        batch.reply.complete(reply);
                    } else {
                        batch.reply.completeExceptionally(failure);
                    }
                });
    }

    /** Returns for how long the batch keeps its room. */
    private synchronized long onCommitted(long totalBytes, long startNanos) {
        long now = clock.getAsLong();
        long tookNanos = now - startNanos;
        window.onBatchEnded(totalBytes, tookNanos, now);
        return window.isSlow(tookNanos) ? Math.min(tookNanos / 3, MAX_PAUSE_NANOS) : 0;
    }

    private synchronized void onSmallBatchEnded(RaftClientReply reply, long startNanos) {
        if (reply.isSuccess()) {
            window.onSmallBatchEnded(clock.getAsLong() - startNanos);
        }
    }

    private void release(int bytes) {
        synchronized (this) {
            appendedBytes -= bytes;
        }
        takeDue().forEach(Runnable::run);
    }

    private static int size(RaftClientRequest request) {
        return request.getMessage().getContent().size();
    }
}
