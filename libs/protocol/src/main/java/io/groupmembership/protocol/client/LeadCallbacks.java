package io.groupmembership.protocol.client;

import io.groupmembership.protocol.clock.LeaseClock;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Calls a {@link Lease.Listener} on a thread of its own, and tells the agent once the application has stopped leading.
 * A slow callback must not delay the thread that renews the lease.
 */
final class LeadCallbacks {
    private static final System.Logger LOG = System.getLogger(Lease.class.getName());
    private static final long IDLE_MILLIS = 1_000;

    private final Lease.Listener listener;
    private final AgentReader agent;
    private final LeaseClock clock;
    private final LongSupplier leading;
    private final Thread thread;
    private final Semaphore news = new Semaphore(0);
    /** The calls of {@link Lease#runIfLeader} that have not returned. */
    private final AtomicInteger tasks = new AtomicInteger();

    /** The token of the last call of {@code gained}, until {@code lost} is called; otherwise 0. */
    private volatile long announced;
    /** What the agent waits for; otherwise empty. */
    private volatile String receipt = "";

    /** The end of the last lease with the lead. After a failed stop, the next member waits for it. */
    private volatile long ledUntilNanos;

    private volatile boolean closed;
    private String acknowledged = "";
    /** Whether the last call of {@code lost} threw an exception, so that the application may still act. */
    private boolean failed;

    /** @param leading the token with which the agent lets this process lead now; 0 if there is none */
    LeadCallbacks(Lease.Listener listener, AgentReader agent, LeaseClock clock, LongSupplier leading) {
        this.listener = listener;
        this.agent = agent;
        this.clock = clock;
        this.leading = leading;
        this.thread = new Thread(this::run, "lease callbacks");
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    boolean isRunning() {
        return thread.isAlive();
    }

    boolean hasAnnounced(long token) {
        return announced == token;
    }

    void onTaskStart() {
        tasks.incrementAndGet();
    }

    void onTaskEnd() {
        if (tasks.decrementAndGet() == 0 && (closed || !receipt.isEmpty())) {
            news.release();
        }
    }

    /** Call this after {@code leading} has changed. */
    void changed(AgentReader.State state) {
        if (state.leads()) {
            ledUntilNanos = state.endsNanos();
        }
        receipt = state.receipt();
        news.release();
    }

    /**
     * Call this once {@code leading} is 0 for good. Waits for the last callback and task, but no longer than the
     * timeout.
     */
    void close(Duration timeout) {
        closed = true;
        news.release();
        try {
            if (!thread.equals(Thread.currentThread())) {
                TimeUnit.NANOSECONDS.timedJoin(thread, timeout.toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        while (!closed || announced != 0 || tasks.get() > 0) {
            if (!step()) {
                if (announced != 0 || tasks.get() == 0) {
                    agent.handled(announced);
                }
                awaitChange();
            }
        }
        if (!failed) {
            agent.close();
        }
    }

    /** Returns whether there was something to do. */
    private boolean step() {
        // in this order: once the agent waits for a receipt, it never lets this process lead with that token again
        String wanted = receipt;
        long token = leading.getAsLong();
        long before = announced;
        if (before != 0 && before != token) {
            announced = 0;
            failed = !call(before, () -> listener.lost(before));
            return true;
        }
        boolean mayAct = tasks.get() > 0 || (failed && ledUntilNanos - clock.nanos() > 0);
        if (!wanted.isEmpty() && !wanted.equals(acknowledged) && !mayAct) {
            acknowledged = wanted;
            agent.acknowledge(wanted);
            return true;
        }
        if (before == 0 && token != 0) {
            announced = token;
            call(token, () -> listener.gained(token));
            return true;
        }
        return false;
    }

    private boolean call(long token, Runnable callback) {
        try {
            callback.run();
            return true;
        } catch (Exception | Error e) {
            LOG.log(Level.ERROR, "a listener of the lease failed", e);
            // a frozen agent must not delay the next callback
            var unused = CompletableFuture.runAsync(() -> agent.reportFailure(token));
            return false;
        }
    }

    /** A leader checks often, because a wait does not count the time during which the machine is suspended. */
    private void awaitChange() {
        try {
            var unused = news.tryAcquire(announced == 0 ? IDLE_MILLIS : LeaseClock.LOOK_MILLIS, TimeUnit.MILLISECONDS);
            news.drainPermits();
        } catch (InterruptedException e) {
            // only a callback can have set the flag, and the listener still needs this thread
        }
    }
}
