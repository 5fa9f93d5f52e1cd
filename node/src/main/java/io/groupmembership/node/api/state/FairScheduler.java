package io.groupmembership.node.api.state;

import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.raft.replica.OverloadedException;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Reads and encodes lists on threads of its own, so that joins, leaves and handovers never wait for them. The namespaces
 * get equal time on these threads. Work for a client that has gone is dropped.
 */
@Singleton
public final class FairScheduler {
    /** Each connection has one request in progress, so only clients that hang up can exceed this. */
    static final int MAX_WAITING_PER_NAMESPACE = 24_000;

    private final Executor threads;
    private final LongSupplier clock;
    private final FairQueue<Runnable> queue = new FairQueue<>();

    @Inject
    public FairScheduler() {
        this(
                Executors.newFixedThreadPool(
                        Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 2, 8),
                        Thread.ofPlatform().daemon().name("gm-list-", 0).factory()),
                System::nanoTime);
    }

    FairScheduler(Executor threads, LongSupplier clock) {
        this.threads = threads;
        this.clock = clock;
    }

    /** Runs the work in its turn. Stages that depend on the result run on the same thread, and count as its time. */
    public <T> CompletableFuture<T> submit(Requester requester, Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Supplier<T> ifWanted = () -> {
            if (!requester.isWaiting().getAsBoolean()) {
                throw new OverloadedException("the client has gone");
            }
            return work.get();
        };
        return result.completeAsync(ifWanted, task -> {
            if (enqueue(requester.namespace(), task)) {
                threads.execute(this::runNext);
            } else {
                result.completeExceptionally(new OverloadedException("too many reads for "
                        + Requester.describe(requester.namespace()) + " are waiting: try again later"));
            }
        });
    }

    private synchronized boolean enqueue(String namespace, Runnable task) {
        if (queue.waiting(namespace) == MAX_WAITING_PER_NAMESPACE) {
            return false;
        }
        queue.add(namespace, task);
        return true;
    }

    private void runNext() {
        FairQueue.Turn<Runnable> turn;
        synchronized (this) {
            turn = queue.next();
        }
        long begunNanos = clock.getAsLong();
        try {
            turn.item().run();
        } finally {
            synchronized (this) {
                queue.finish(turn, clock.getAsLong() - begunNanos);
            }
        }
    }

    @PreDestroy
    void stop() {
        if (threads instanceof ExecutorService pool) {
            pool.shutdownNow();
        }
    }
}
