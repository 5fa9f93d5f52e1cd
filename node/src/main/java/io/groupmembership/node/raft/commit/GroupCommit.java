package io.groupmembership.node.raft.commit;

import io.groupmembership.membership.Batch;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.format.EntryCodec;
import io.groupmembership.membership.format.ResultCodec;
import io.groupmembership.membership.state.StateSizeEstimator;
import io.groupmembership.node.raft.ratis.SendWindow;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Collects the requests of many clients in one log entry, with a result for each. The same entry is the barrier for all
 * reads that wait when it is sent (Ongaro's dissertation, sections 6.4 and 10.2.2).
 *
 * <p>An idle node sends a request at once. While a batch is in flight the next one fills up, so batches grow with the
 * load: a log entry costs each node dozens of thread switches, whatever its size. It then waits briefly for the callers
 * that were just answered ({@link BatchLinger}).
 *
 * <p>Requests beyond the {@link Limits} are refused at once. One batch is in flight, of at most {@value #MAX_REQUESTS}
 * requests or {@value #MAX_BYTES} bytes. It is smaller if the {@link SendWindow} is. Every caller gets an answer within
 * the request timeout; requests that are still queued then are never sent.
 *
 * <p>This class is long because the queue, the readers and the batch in flight change together, under one lock.
 */
public final class GroupCommit implements AutoCloseable {
    public static final int MAX_REQUESTS = 1024;
    static final int MAX_BYTES = 1024 * 1024;

    private static final String NO_MAJORITY = "no majority of the nodes answered in time";
    private static final long SWEEP_NANOS = 100_000_000;

    private final long origin;
    private final Limits limits;
    private final Admission admission;
    private final Sender sender;
    private final Function<Long, CompletableFuture<Void>> whenApplied;
    private final LongSupplier clock;
    private final Thread thread = Thread.ofPlatform().name("group-commit").unstarted(this::run);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<PendingWrite> queue = new ArrayDeque<>();
    private final ArrayDeque<PendingRead> readers = new ArrayDeque<>();
    private final SendWindow window;
    private final PodJoinPacer pacer;
    private long queuedBytes;
    private @Nullable InFlightBatch inFlight;
    private BatchLinger linger = BatchLinger.NONE;
    private long lastSequence;
    private long lastSweepNanos;
    private long batches;
    private long requests;
    private long answered;
    private long answeredNanos;
    private volatile long answeredIndex;
    private boolean closed;

    /** Sends a batch to the leader, and retries as long as a caller waits for it. */
    public interface Sender {
        CompletableFuture<BatchSender.Reply> send(ByteString batch, BooleanSupplier wanted);
    }

    /** Decides which requests of a batch may go into the log. Must be thread-safe. */
    public interface Admission {
        /**
         * @param settled completes once this node has applied the batch, or has given it up
         * @return for each request, why it is refused
         */
        List<Optional<RuntimeException>> admit(List<CommandRequest> batch, CompletableFuture<?> settled);
    }

    /**
     * The limits of the queue. Requests that can't enlarge the state may use twice as much, so that no flood of writes
     * or joins keeps out a leave or a handover.
     *
     * @param requests how many writes may wait; as many reads may wait too
     */
    public record Limits(int requests, long bytes, long timeoutNanos) {}

    private record PendingWrite(
            CommandRequest request, CompletableFuture<Result> result, long deadlineNanos, int bytes, Executor loop) {}

    private record PendingRead(CompletableFuture<Void> done, long deadlineNanos) {}

    /** @param full whether requests were left in the queue */
    private record InFlightBatch(
            List<PendingWrite> requests, List<PendingRead> readers, long deadlineNanos, boolean full) {}

    /**
     * @param origin a random number, new at each start
     * @param whenApplied completes when this node has applied the entry with an index
     * @param syncNanos how long a sync of the log takes at present
     */
    public GroupCommit(
            long origin,
            Limits limits,
            Admission admission,
            Sender sender,
            Function<Long, CompletableFuture<Void>> whenApplied,
            LongSupplier clock,
            LongSupplier syncNanos) {
        this.origin = origin;
        this.limits = limits;
        this.admission = admission;
        this.sender = sender;
        this.whenApplied = whenApplied;
        this.clock = clock;
        this.window = new SendWindow(3, syncNanos);
        this.lastSweepNanos = clock.getAsLong();
        this.pacer = new PodJoinPacer(lastSweepNanos);
    }

    public void start() {
        thread.start();
    }

    public CompletableFuture<Result> submit(CommandRequest request) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        PendingWrite waiting = new PendingWrite(
                request,
                result,
                clock.getAsLong() + limits.timeoutNanos,
                CommandSize.estimate(request.command()),
                EventLoops.current());
        int limitFactor = StateSizeEstimator.mayGrow(request.command()) ? 1 : 2;
        lock.lock();
        try {
            RuntimeException refusal = refusal(
                    queue.size(),
                    queue.size() / limitFactor < limits.requests && queuedBytes / limitFactor < limits.bytes,
                    "requests");
            if (refusal != null) {
                return CompletableFuture.failedFuture(refusal);
            }
            boolean endsPause = !PodJoinPacer.mayWait(request.command()) && pauseNanos() > 0;
            queue.add(waiting);
            queuedBytes += waiting.bytes;
            wakeWhenIdle(endsPause);
        } finally {
            lock.unlock();
        }
        return result;
    }

    public CompletableFuture<Void> barrier() {
        PendingRead reader = new PendingRead(new CompletableFuture<>(), clock.getAsLong() + limits.timeoutNanos);
        lock.lock();
        try {
            RuntimeException refusal = refusal(readers.size(), readers.size() < limits.requests, "reads");
            if (refusal != null) {
                return CompletableFuture.failedFuture(refusal);
            }
            readers.add(reader);
            wakeWhenIdle(false);
        } finally {
            lock.unlock();
        }
        return reader.done;
    }

    /** Wakes the thread, unless the answer to a batch or the end of the linger will wake it. */
    private void wakeWhenIdle(boolean endsPause) {
        if (inFlight == null && (endsPause || queue.size() == 1 || lingerNanos() == 0)) {
            changed.signal();
        }
    }

    private @Nullable RuntimeException refusal(int waiting, boolean hasRoom, String what) {
        if (closed) {
            return shuttingDown();
        }
        return hasRoom ? null : new OverloadedException(waiting + " " + what + " are already waiting; try again later");
    }

    /** Refuses the requests that have been in the queue for at least this long. */
    void refuseQueued(long minWaitNanos, Supplier<RuntimeException> reason) {
        List<PendingWrite> refused = new ArrayList<>();
        lock.lock();
        try {
            long maxDeadlineNanos = clock.getAsLong() - minWaitNanos + limits.timeoutNanos;
            while (!queue.isEmpty() && maxDeadlineNanos - queue.peek().deadlineNanos >= 0) {
                refused.add(dequeue());
            }
        } finally {
            lock.unlock();
        }
        refused.forEach(waiting -> waiting.result.completeExceptionally(reason.get()));
    }

    long answeredIndex() {
        return answeredIndex;
    }

    public CommitStats stats() {
        lock.lock();
        try {
            return new CommitStats(batches, requests, queue.size(), inFlight == null ? 0 : 1, answered, answeredNanos);
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        while (true) {
            List<Runnable> expired = new ArrayList<>();
            InFlightBatch next = null;
            lock.lock();
            try {
                sweepWhenDue(expired);
                while (!closed && !hasWork() && expired.isEmpty()) {
                    if (inFlight == null && queue.isEmpty()) {
                        // nobody waits
                        changed.await();
                    } else {
                        var _ = changed.awaitNanos(inFlight == null ? lingerNanos() : SWEEP_NANOS);
                    }
                    sweepWhenDue(expired);
                }
                if (closed) {
                    return;
                }
                if (hasWork()) {
                    next = takeBatch();
                    inFlight = next;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } finally {
                lock.unlock();
                expired.forEach(Runnable::run);
            }
            if (next != null) {
                CompletableFuture<Void> settled = new CompletableFuture<>();
                applyAdmission(next, settled).ifPresent(content -> send(content, settled));
            }
        }
    }

    /**
     * Fails the requests that the admission refuses, and returns the rest. Runs without the lock, because the admission
     * may wait for the state. Empty if nothing is left to send.
     */
    private Optional<InFlightBatch> applyAdmission(InFlightBatch taken, CompletableFuture<Void> settled) {
        List<Optional<RuntimeException>> refusals = admission.admit(
                taken.requests.stream().map(PendingWrite::request).toList(), settled);
        List<PendingWrite> admitted = new ArrayList<>(refusals.size());
        for (int i = 0; i < refusals.size(); i++) {
            PendingWrite waiting = taken.requests.get(i);
            refusals.get(i).ifPresentOrElse(waiting.result::completeExceptionally, () -> admitted.add(waiting));
        }
        lock.lock();
        try {
            inFlight = admitted.isEmpty() && taken.readers.isEmpty()
                    ? null
                    : new InFlightBatch(admitted, taken.readers, taken.deadlineNanos, taken.full);
            batches += inFlight == null ? 0 : 1;
            requests += admitted.size();
            return Optional.ofNullable(inFlight);
        } finally {
            lock.unlock();
        }
    }

    private boolean hasWork() {
        return inFlight == null && !(queue.isEmpty() && readers.isEmpty()) && lingerNanos() == 0;
    }

    /**
     * Returns how much longer the next batch waits. Reads never linger: they use the log only after a read-index round
     * has failed.
     */
    private long lingerNanos() {
        return readers.isEmpty() ? Math.max(pauseNanos(), linger.remainingNanos(queue.size(), clock.getAsLong())) : 0;
    }

    private long pauseNanos() {
        long nanos = pacer.remainingNanos(clock.getAsLong());
        return nanos > 0 && queue.size() < MAX_REQUESTS && queue.stream().allMatch(GroupCommit::mayWait) ? nanos : 0;
    }

    private static boolean mayWait(PendingWrite write) {
        return PodJoinPacer.mayWait(write.request.command());
    }

    private InFlightBatch takeBatch() {
        List<PendingWrite> taken = takeRequests();
        if (queue.isEmpty() && taken.stream().anyMatch(GroupCommit::mayWait)) {
            pacer.onSent(clock.getAsLong());
        }
        long deadline = taken.isEmpty() ? Long.MIN_VALUE : taken.getLast().deadlineNanos;
        List<PendingRead> waitingReaders = List.copyOf(readers);
        readers.clear();
        if (!waitingReaders.isEmpty()) {
            long last = waitingReaders.getLast().deadlineNanos;
            deadline = taken.isEmpty() || last - deadline > 0 ? last : deadline;
        }
        return new InFlightBatch(taken, waitingReaders, deadline, !queue.isEmpty());
    }

    /**
     * Takes as many requests as fit into a batch, by their {@link CommandPriority}. Those that go first may
     * exceed the window. The batch is in the order of arrival.
     */
    private List<PendingWrite> takeRequests() {
        List<PendingWrite> all = List.copyOf(queue);
        queue.clear();
        long windowBytes = Math.min(window.bytes(clock.getAsLong()), MAX_BYTES);
        if (all.size() <= MAX_REQUESTS && queuedBytes <= windowBytes) {
            queuedBytes = 0;
            return all;
        }
        BitSet first = CommandPriority.prioritized(
                all.stream().map(one -> one.request.command()).toList());
        IntStream rest = IntStream.range(0, all.size()).filter(i -> !first.get(i));
        BitSet chosen = new BitSet();
        int bytes = 0;
        for (int i : IntStream.concat(first.stream(), rest).limit(MAX_REQUESTS).toArray()) {
            if (i > 0 && bytes + all.get(i).bytes > (first.get(i) ? MAX_BYTES : windowBytes)) {
                break;
            }
            bytes += all.get(i).bytes;
            chosen.set(i);
        }
        queuedBytes -= bytes;
        IntStream.range(0, all.size()).filter(i -> !chosen.get(i)).forEach(i -> queue.add(all.get(i)));
        return chosen.stream().mapToObj(all::get).toList();
    }

    private PendingWrite dequeue() {
        PendingWrite first = queue.remove();
        queuedBytes -= first.bytes;
        return first;
    }

    private void send(InFlightBatch content, CompletableFuture<Void> settled) {
        long sequence = ++lastSequence;
        long sentNanos = clock.getAsLong();
        Batch batch = new Batch(
                origin,
                sequence,
                sequence,
                content.requests.stream().map(PendingWrite::request).toList());
        var _ = encode(batch)
                .thenCompose(bytes ->
                        sender.send(bytes, () -> clock.getAsLong() - content.deadlineNanos < 0 && !closed))
                .whenComplete((reply, failure) -> {
                    if (failure == null) {
                        answeredIndex = reply.logIndex();
                        var _ = whenApplied.apply(reply.logIndex()).thenAccept(settled::complete);
                    } else {
                        settled.complete(null);
                    }
                    BatchLinger next = onBatchEnded(content, sentNanos);
                    if (failure == null) {
                        complete(content, reply);
                    } else if (BatchSender.causeOf(failure) instanceof IllegalArgumentException refused) {
                        content.requests.forEach(waiting -> waiting.result.completeExceptionally(refused));
                        content.readers.forEach(reader -> reader.done.completeExceptionally(refused));
                    } else {
                        content.requests.forEach(GroupCommit::fail);
                        content.readers.forEach(GroupCommit::fail);
                    }
                    if (!next.equals(BatchLinger.NONE)) {
                        whenWritten(content, () -> shortenLinger(next));
                    }
                });
    }

    private BatchLinger onBatchEnded(InFlightBatch content, long sentNanos) {
        lock.lock();
        try {
            inFlight = null;
            answered++;
            long now = clock.getAsLong();
            answeredNanos += now - sentNanos;
            window.onBatchEnded(
                    content.requests.stream().mapToLong(PendingWrite::bytes).sum(), now - sentNanos, now);
            linger = content.full
                    ? BatchLinger.NONE
                    : BatchLinger.after(content.requests.size(), queue.size(), sentNanos, now);
            if (!queue.isEmpty() || !readers.isEmpty()) {
                changed.signal();
            }
            return linger;
        } finally {
            lock.unlock();
        }
    }

    /** Runs a task once all answers of a batch are written. Each is written on the event loop of its request. */
    private static void whenWritten(InFlightBatch content, Runnable then) {
        List<Executor> loops =
                content.requests.stream().map(PendingWrite::loop).distinct().toList();
        AtomicInteger left = new AtomicInteger(loops.size() + 1);
        Runnable countDown = () -> {
            if (left.decrementAndGet() == 0) {
                then.run();
            }
        };
        loops.forEach(loop -> EventLoops.afterPendingWork(loop, countDown));
        // a batch for readers has no requests
        countDown.run();
    }

    private void shortenLinger(BatchLinger begun) {
        lock.lock();
        try {
            if (inFlight == null && linger.equals(begun)) {
                linger = begun.afterWriting(clock.getAsLong());
                if (!queue.isEmpty()) {
                    changed.signal();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Encodes a batch. Fails with an IllegalArgumentException if nodes could not read it, which the API's limits
     * prevent.
     */
    private static CompletableFuture<ByteString> encode(Batch batch) {
        try {
            return CompletableFuture.completedFuture(UnsafeByteOperations.unsafeWrap(EntryCodec.encode(batch)));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void complete(InFlightBatch content, BatchSender.Reply reply) {
        if (!content.requests.isEmpty()) {
            List<Result> results = ResultCodec.decode(reply.results().toByteArray());
            for (int i = 0; i < content.requests.size(); i++) {
                content.requests.get(i).result.complete(results.get(i));
            }
        }
        if (!content.readers.isEmpty()) {
            long left = content.deadlineNanos - clock.getAsLong();
            var _ = whenApplied
                    .apply(reply.logIndex())
                    .orTimeout(Math.max(1, left), TimeUnit.NANOSECONDS)
                    .whenComplete((applied, late) -> content.readers.forEach(reader -> {
                        if (late == null) {
                            reader.done.complete(null);
                        } else {
                            reader.done.completeExceptionally(
                                    new UnavailableException("this node is behind the others", false));
                        }
                    }));
        }
    }

    /** Finds the callers whose timeout has passed; they are answered after the lock is released. */
    private void sweepWhenDue(List<Runnable> expired) {
        long now = clock.getAsLong();
        if (now - lastSweepNanos < SWEEP_NANOS) {
            return;
        }
        lastSweepNanos = now;
        while (!queue.isEmpty() && now - queue.peek().deadlineNanos >= 0) {
            PendingWrite waiting = dequeue();
            expired.add(() -> waiting.result.completeExceptionally(
                    new UnavailableException(NO_MAJORITY + "; nothing was done", false)));
        }
        while (!readers.isEmpty() && now - readers.peek().deadlineNanos >= 0) {
            PendingRead reader = readers.remove();
            expired.add(() -> fail(reader));
        }
        if (inFlight != null) {
            inFlight.requests.stream()
                    .filter(waiting -> now - waiting.deadlineNanos >= 0 && !waiting.result.isDone())
                    .forEach(waiting -> expired.add(() -> fail(waiting)));
            inFlight.readers.stream()
                    .filter(reader -> now - reader.deadlineNanos >= 0 && !reader.done.isDone())
                    .forEach(reader -> expired.add(() -> fail(reader)));
        }
    }

    private static void fail(PendingWrite waiting) {
        waiting.result.completeExceptionally(new UnavailableException(NO_MAJORITY + "; the outcome is unknown", true));
    }

    private static void fail(PendingRead reader) {
        reader.done.completeExceptionally(new UnavailableException(NO_MAJORITY, false));
    }

    private static UnavailableException shuttingDown() {
        return new UnavailableException("this node is shutting down", false);
    }

    /** Refuses waiting and new requests. */
    @Override
    public void close() {
        List<PendingWrite> refused;
        List<PendingRead> refusedReaders;
        lock.lock();
        try {
            closed = true;
            refused = List.copyOf(queue);
            queue.clear();
            refusedReaders = List.copyOf(readers);
            readers.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        refused.forEach(waiting -> waiting.result.completeExceptionally(
                new UnavailableException("this node is shutting down; nothing was done", false)));
        refusedReaders.forEach(reader -> reader.done.completeExceptionally(shuttingDown()));
    }

    /**
     * What this node has sent to the log since it started, and what is waiting.
     *
     * @param batches log entries sent, including empty ones for reads
     * @param requests the requests in them
     * @param queued requests that wait for a batch
     * @param inFlight batches that wait for an answer
     * @param answered batches that were committed or failed
     * @param answeredNanos the total time that these took
     */
    public record CommitStats(
            long batches, long requests, int queued, int inFlight, long answered, long answeredNanos) {
        CommitStats plus(CommitStats other) {
            return new CommitStats(
                    batches + other.batches,
                    requests + other.requests,
                    queued + other.queued,
                    inFlight + other.inFlight,
                    answered + other.answered,
                    answeredNanos + other.answeredNanos);
        }
    }
}
