package io.groupmembership.protocol.client;

import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Calls a {@link Lease.Work} on a thread of its own, again and again, until the lead or the shard is lost. */
final class WorkThread {
    private static final System.Logger LOG = System.getLogger(Lease.class.getName());

    private final Lease.Work work;
    private final Function<CountDownLatch, Term> terms;
    private final Runnable onKeepsFailing;
    private final Thread thread;
    private final CountDownLatch lost = new CountDownLatch(1);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile FailureStreak failures;
    private boolean stopFailed;

    /** @param terms creates the term for one call, which ends when the latch opens */
    WorkThread(
            String name,
            Lease.Work work,
            Function<CountDownLatch, Term> terms,
            FailureStreak failures,
            Runnable onKeepsFailing) {
        this.work = work;
        this.terms = terms;
        this.failures = failures;
        this.onKeepsFailing = onKeepsFailing;
        thread = new Thread(this::runWithRetries, name);
        thread.setDaemon(true);
    }

    /** Returns a future that completes when the work has returned for the last time. */
    CompletableFuture<Void> start() {
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            stopped.complete(null);
            throw e;
        }
        return stopped;
    }

    void endTerm() {
        lost.countDown();
    }

    boolean hasStopped() {
        return stopped.isDone();
    }

    /** Ends the term, and waits for the work. Throws an exception if something may still be running. */
    void stop() {
        endTerm();
        stopped.join();
        if (stopFailed) {
            throw new IllegalStateException("the work has failed to stop");
        }
    }

    FailureStreak failures() {
        return failures;
    }

    boolean isCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    private void runWithRetries() {
        try {
            while (lost.getCount() > 0) {
                Term term = terms.apply(lost);
                if (term.isValid()) {
                    attempt(term);
                }
                pause();
            }
        } finally {
            stopped.complete(null);
        }
    }

    private void attempt(Term term) {
        stopFailed = false;
        long beganNanos = System.nanoTime();
        try {
            work.run(term);
            // an attempt that the end of the term has cut short might still have failed
            failures = term.isValid() ? FailureStreak.NONE : failures.afterAttempt(System.nanoTime() - beganNanos);
        } catch (Exception | Error e) {
            LOG.log(Level.ERROR, "the work with token " + term.token() + " has failed", e);
            long lastedNanos = System.nanoTime() - beganNanos;
            failures = failures.afterAttempt(lastedNanos);
            stopFailed = !term.isValid();
            if (stopFailed) {
                return;
            }
            failures = failures.plusOne(lastedNanos, System.nanoTime());
            if (failures.shouldMove()) {
                onKeepsFailing.run();
            }
        }
    }

    private void pause() {
        try {
            var unusedFlag = Thread.interrupted();
            var unused = lost.await(failures.backoff().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // only the end of the term ends the work
        }
    }
}
