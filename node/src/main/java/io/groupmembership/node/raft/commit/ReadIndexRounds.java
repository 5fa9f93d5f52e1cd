package io.groupmembership.node.raft.commit;

import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.membership.peers.ReadQuorum;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements Raft's read index: makes reads linearizable without a log entry, which every node would have to write and
 * flush. A node asks the others for the positions of their logs, and {@link ReadQuorum} decides which entries it has to
 * apply first.
 *
 * <p>One round serves all reads that are waiting when it begins, and {@value #MAX_IN_FLIGHT} rounds run at a time. If a
 * round fails (no leader, a slow node, a change of the nodes), its reads wait for a log entry instead, and so do all
 * further reads for a while.
 */
public final class ReadIndexRounds {
    private static final int MAX_IN_FLIGHT = 2;
    private static final long APPLY_TIMEOUT_MILLIS = 500;
    private static final long FALLBACK_NANOS = 1_000_000_000;

    private final Peers peers;
    private final LongFunction<CompletableFuture<Void>> whenApplied;
    private final Supplier<CompletableFuture<Void>> logBarrier;
    private final int capacity;
    private final LongSupplier clock;
    private @Nullable Round next;
    private int inFlight;
    private volatile long fallbackUntilNanos;

    /** The nodes, including this one, by their peer ids. */
    public interface Peers {
        String self();

        Optional<String> leader();

        /** Returns the position of this node's log. */
        LogPosition position();

        /** Requests the position of another node's log; fails after a timeout if it does not answer. */
        CompletableFuture<LogPosition> requestPosition(String peer);
    }

    /**
     * @param whenApplied completes when this node has applied the entry with an index
     * @param logBarrier the fallback: a barrier that waits for a log entry
     * @param capacity how many reads may wait for a round
     */
    public ReadIndexRounds(
            Peers peers,
            LongFunction<CompletableFuture<Void>> whenApplied,
            Supplier<CompletableFuture<Void>> logBarrier,
            int capacity,
            LongSupplier clock) {
        this.peers = peers;
        this.whenApplied = whenApplied;
        this.logBarrier = logBarrier;
        this.capacity = capacity;
        this.clock = clock;
        this.fallbackUntilNanos = clock.getAsLong();
    }

    /** Completes when this node has applied what was acknowledged before the call. */
    public CompletableFuture<Void> barrier() {
        if (clock.getAsLong() - fallbackUntilNanos < 0) {
            return logBarrier.get();
        }
        Round joined;
        synchronized (this) {
            if (next == null) {
                next = new Round();
            }
            joined = next;
            if (joined.readers == capacity) {
                return CompletableFuture.failedFuture(
                        new OverloadedException(capacity + " reads are already waiting; try again later"));
            }
            if (joined.readers++ > 0) {
                return joined.done;
            }
        }
        // so that reads that arrive together share the round
        EventLoops.afterPendingWork(EventLoops.current(), () -> {
            joined.due = true;
            beginNext();
        });
        return joined.done;
    }

    private void beginNext() {
        Round waiting;
        synchronized (this) {
            waiting = next;
            if (waiting == null || !waiting.due || inFlight == MAX_IN_FLIGHT) {
                return;
            }
            inFlight++;
            next = null;
        }
        waiting.begin();
    }

    private void onRoundEnded() {
        synchronized (this) {
            inFlight--;
        }
        beginNext();
    }

    private final class Round {
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private int readers;
        private volatile boolean due;

        private void begin() {
            CompletableFuture<Long> index = requestReadIndex();
            // the next round need not wait until this node has applied the entry
            var _ = index.whenComplete((_, _) -> onRoundEnded());
            var _ = index.thenCompose(reached -> {
                        CompletableFuture<Void> applied = whenApplied.apply(reached);
                        // set a timeout only if needed: it costs another thread, and this node is seldom behind
                        return applied.isDone()
                                ? applied
                                : applied.orTimeout(APPLY_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
                    })
                    .whenComplete((_, failure) -> {
                        if (failure == null) {
                            done.complete(null);
                        } else {
                            fallbackUntilNanos = clock.getAsLong() + FALLBACK_NANOS;
                            fallBackToLog();
                        }
                    });
        }

        private void fallBackToLog() {
            var _ = logBarrier.get().whenComplete((_, failure) -> {
                if (failure == null) {
                    done.complete(null);
                } else {
                    done.completeExceptionally(BatchSender.causeOf(failure));
                }
            });
        }

        private CompletableFuture<Long> requestReadIndex() {
            LogPosition own = peers.position();
            ReadQuorum quorum = new ReadQuorum(own.voters());
            CompletableFuture<Long> index = new CompletableFuture<>();
            complete(index, quorum.addAnswer(peers.self(), own));
            if (index.isDone()) {
                return index;
            }
            List<String> queried = peersToQuery(own);
            AtomicInteger left = new AtomicInteger(queried.size());
            for (String peer : queried) {
                var _ = peers.requestPosition(peer).whenComplete((position, failure) -> {
                    if (failure == null) {
                        synchronized (quorum) {
                            complete(index, quorum.addAnswer(peer, position));
                        }
                    }
                    if (left.decrementAndGet() == 0) {
                        // has no effect if the index is known
                        index.completeExceptionally(new UnavailableException("no majority knows who leads", false));
                    }
                });
            }
            if (queried.isEmpty()) {
                index.completeExceptionally(new UnavailableException("there is no node to ask", false));
            }
            return index;
        }

        private static void complete(CompletableFuture<Long> index, OptionalLong known) {
            if (known.isPresent()) {
                index.complete(known.getAsLong());
            }
        }

        /** Returns the nodes to ask: only the leader, if it and this node are a majority. */
        private List<String> peersToQuery(LogPosition own) {
            Optional<String> leader = peers.leader().filter(id -> !id.equals(peers.self()));
            if (own.voters().size() <= 3 && leader.isPresent()) {
                return List.of(leader.get());
            }
            return own.voters().stream().filter(id -> !id.equals(peers.self())).toList();
        }
    }
}
