package io.groupmembership.node.raft.commit;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Result;
import io.groupmembership.node.raft.commit.GroupCommit.CommitStats;
import io.groupmembership.node.raft.ratis.LogSyncTimer;
import io.groupmembership.node.raft.ratis.SendWindow;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.protocol.Limits;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Gives large values a {@link GroupCommit} of their own, so that no other request waits while the leader holds them
 * back, and refuses them if the nodes can't keep up. Each of the two queues has half of the bytes. A batch of joins that is larger than any value counts as one too.
 *
 * <ol>
 *   <li>After a batch of large values that took more than two seconds, they are refused for twice as long as it took,
 *       and for ten seconds at most. That leaves the links to the other nodes' batches.
 *   <li>After any batch, those that have waited for two seconds are refused. If they were sent, they might time out with
 *       an unknown outcome.
 * </ol>
 *
 * <p>On a slow disk, both limits of two seconds grow by {@link SendWindow#diskWaitNanos}.
 */
public final class CommitQueues implements AutoCloseable {
    private static final int MAX_SMALL_VALUE_BYTES = 8 * 1024;
    private static final long SLOW_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long MAX_REFUSAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final GroupCommit.Sender sender;
    private final LongSupplier clock;
    private final LongSupplier syncNanos;
    private final GroupCommit ordinary;
    private final GroupCommit largeValues;
    private volatile long refuseUntilNanos;

    /** @param whenApplied completes when this node has applied the entry with an index */
    public CommitQueues(
            GroupCommit.Limits limits,
            GroupCommit.Admission admission,
            GroupCommit.Sender sender,
            Function<Long, CompletableFuture<Void>> whenApplied,
            LongSupplier clock) {
        this(limits, admission, sender, whenApplied, clock, LogSyncTimer.INSTANCE::syncNanos);
    }

    CommitQueues(
            GroupCommit.Limits limits,
            GroupCommit.Admission admission,
            GroupCommit.Sender sender,
            Function<Long, CompletableFuture<Void>> whenApplied,
            LongSupplier clock,
            LongSupplier syncNanos) {
        this.sender = sender;
        this.clock = clock;
        this.syncNanos = syncNanos;
        this.refuseUntilNanos = clock.getAsLong();
        GroupCommit.Limits each = new GroupCommit.Limits(limits.requests(), limits.bytes() / 2, limits.timeoutNanos());
        SecureRandom origins = new SecureRandom();
        this.ordinary = new GroupCommit(origins.nextLong(), each, admission, sender, whenApplied, clock, syncNanos);
        this.largeValues = new GroupCommit(
                origins.nextLong(), each, admission, this::sendLargeValues, whenApplied, clock, syncNanos);
    }

    public void start() {
        ordinary.start();
        largeValues.start();
    }

    public CompletableFuture<Result> submit(CommandRequest request) {
        if (!hasLargeValue(request.command())) {
            return ordinary.submit(request);
        }
        long leftNanos = refuseUntilNanos - clock.getAsLong();
        return leftNanos > 0 ? CompletableFuture.failedFuture(tooSlow(leftNanos)) : largeValues.submit(request);
    }

    private static boolean hasLargeValue(Command command) {
        return switch (command) {
            case Command.KvPut put -> put.value().length > MAX_SMALL_VALUE_BYTES;
            case Command.IfLeader fenced -> hasLargeValue(fenced.write());
            case Command.IfOwner fenced -> hasLargeValue(fenced.write());
            case Command.Join join -> CommandSize.estimate(join) > Limits.VALUE_BYTES;
            default -> false;
        };
    }

    /** The returned future completes after the refusals, so that the next batch contains none of those requests. */
    private CompletableFuture<BatchSender.Reply> sendLargeValues(ByteString batch, BooleanSupplier wanted) {
        long sentNanos = clock.getAsLong();
        return sender.send(batch, wanted).whenComplete((_, _) -> {
            long now = clock.getAsLong();
            long tookNanos = now - sentNanos;
            long slowNanos = SLOW_NANOS + SendWindow.diskWaitNanos(syncNanos.getAsLong());
            if (tookNanos > slowNanos) {
                long refusalNanos = Math.min(2 * tookNanos, MAX_REFUSAL_NANOS);
                refuseUntilNanos = now + refusalNanos;
                largeValues.refuseQueued(0, () -> tooSlow(refusalNanos));
            } else {
                largeValues.refuseQueued(slowNanos, () -> tooSlow(SLOW_NANOS));
            }
        });
    }

    private static OverloadedException tooSlow(long retryAfterNanos) {
        return new OverloadedException(
                "the nodes take too long to replicate values of more than " + MAX_SMALL_VALUE_BYTES
                        + " bytes, and batches of joins that are larger than any value; try again later",
                Duration.ofNanos(retryAfterNanos));
    }

    /** Completes when this node has applied an entry that was sent after the call. */
    public CompletableFuture<Void> barrier() {
        return ordinary.barrier();
    }

    /** Returns the index of the last entry whose small requests are answered. */
    public long answeredIndex() {
        return ordinary.answeredIndex();
    }

    public CommitStats stats() {
        return ordinary.stats().plus(largeValues.stats());
    }

    /** Refuses waiting and new requests. */
    @Override
    public void close() {
        ordinary.close();
        largeValues.close();
    }
}
