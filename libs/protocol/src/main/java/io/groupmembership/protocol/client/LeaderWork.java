package io.groupmembership.protocol.client;

import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Lease.Work} on a thread of its own for as long as the process leads, and resigns if it keeps failing.
 */
final class LeaderWork implements Lease.Listener {
    private static final System.Logger LOG = System.getLogger(Lease.class.getName());

    private final Lease lease;
    private final Lease.Work work;
    private CountDownLatch lost = new CountDownLatch(0);
    private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
    private boolean stopFailed;
    private volatile @Nullable Thread worker;

    /** The count outlasts a term, so the lead moves less and less often if the work fails everywhere. */
    private FailureStreak failures = FailureStreak.NONE;

    LeaderWork(Lease lease, Lease.Work work) {
        this.lease = lease;
        this.work = work;
    }

    @Override
    public void gained(long token) {
        lost = new CountDownLatch(1);
        stopFailed = false;
        stopped = CompletableFuture.runAsync(() -> runWithRetries(token), task -> {
            Thread thread = new Thread(task, "leader's work");
            thread.setDaemon(true);
            worker = thread;
            thread.start();
        });
    }

    @Override
    public void lost(long token) {
        lost.countDown();
        stopped.join();
        if (stopFailed) {
            throw new IllegalStateException("the work has failed to stop");
        }
    }

    boolean runsOnThisThread() {
        return Thread.currentThread().equals(worker);
    }

    private void runWithRetries(long token) {
        while (lost.getCount() > 0) {
            Term term = new Term(token, () -> lease.leadership().equals(Optional.of(token)), lost);
            if (term.isValid()) {
                attempt(term);
            }
            try {
                var unusedFlag = Thread.interrupted();
                var unused = lost.await(failures.backoff().toNanos(), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                // only the end of the term ends the work
            }
        }
    }

    private void attempt(Term term) {
        stopFailed = false;
        try {
            work.run(term);
            failures = FailureStreak.NONE;
        } catch (Exception | Error e) {
            LOG.log(Level.ERROR, "the work with token " + term.token() + " has failed", e);
            stopFailed = !term.isValid();
            if (stopFailed) {
                return;
            }
            failures = failures.plusOne(System.nanoTime());
            if (failures.shouldMove()) {
                lease.resignAsFailing(term.token());
            }
        }
    }
}
