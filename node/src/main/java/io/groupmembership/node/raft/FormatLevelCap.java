package io.groupmembership.node.raft;

import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.replica.FormatGate;
import io.groupmembership.node.raft.replica.Replica;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps the format level from rising above that of a peer that this leader is adding. The other nodes don't know that
 * peer yet, but they ask this node before they raise the level, so it reports the peer's level in place of its own.
 */
public final class FormatLevelCap {
    private final FormatSupport own;
    private final Replica replica;
    private final Supplier<CompletableFuture<Void>> logBarrier;

    /** How long a raise can take after this node has allowed it: the other answers, a barrier, and the commit. */
    private final Duration maxRaiseTime;

    private volatile FormatSupport reported;

    /** @param logBarrier appends an entry to the log, and completes once this node has applied it */
    FormatLevelCap(
            FormatSupport own, Duration requestTimeout, Replica replica, Supplier<CompletableFuture<Void>> logBarrier) {
        this.own = own;
        this.reported = own;
        this.replica = replica;
        this.logBarrier = logBarrier;
        this.maxRaiseTime = FormatGate.QUERY_TIMEOUT.plus(requestTimeout.multipliedBy(2));
    }

    /** Returns the levels that this node reports to the others: its own, or fewer during a hold. */
    FormatSupport reported() {
        return reported;
    }

    /**
     * Refuses higher levels until {@link #release}.
     *
     * @return completes once any higher level that this node had already allowed is visible in its state
     */
    public CompletableFuture<Void> holdAt(int level) {
        if (level >= own.known()) {
            return CompletableFuture.completedFuture(null);
        }
        int current = replica.read(MembershipState::level).number();
        if (own.highestAllowed() <= Math.max(level, current)) {
            return replica.barrier();
        }
        reported = new FormatSupport(own.known(), OptionalInt.of(level), true, own.release());
        return CompletableFuture.runAsync(
                        () -> {}, CompletableFuture.delayedExecutor(maxRaiseTime.toMillis(), TimeUnit.MILLISECONDS))
                .thenCompose(_ -> logBarrier.get());
    }

    public void release() {
        reported = own;
    }
}
