package io.groupmembership.operator.group.queue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;

/**
 * Gives turns to keys that wait in several {@link WorkQueue}s: to the first queue with a due key, in the order in which
 * the queues were added. One thread decides, and each write has its own virtual thread; the queues limit their number.
 */
public final class WriteScheduler implements AutoCloseable {
    /** The result of a write. */
    public enum Outcome {
        DONE,
        /** Done, but another write is due at once. */
        REQUEUE_NOW,
        /** Partly done; the rest follows after the gap. */
        REQUEUE,
        FAILED
    }

    /** What to do in a key's turn. */
    public sealed interface Decision {
        record Write(Callable<Outcome> write) implements Decision {}

        /** @param recheckAfter when to check again, even if nothing changes */
        record Nothing(Optional<Duration> recheckAfter) implements Decision {
            public static final Nothing NO_RECHECK = new Nothing(Optional.empty());
        }
    }

    /** Decides for one key; must be quick, and must not block. */
    @FunctionalInterface
    public interface Task<K> {
        Decision decide(K key);
    }

    private static final Logger LOG = Logger.getLogger(WriteScheduler.class);
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);
    private static final Duration MIN_WAIT = Duration.ofMillis(1);
    private static final Duration WAIT_TO_OPEN = Duration.ofMillis(50);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition wakeup = lock.newCondition();
    private final List<Queue<?>> queues = new ArrayList<>();
    private final BooleanSupplier beforeEachRound;
    private final Thread thread;
    private int inFlight;
    private boolean woken;
    private boolean closed;

    /**
     * @param name the name of the thread
     * @param beforeEachRound is called at least once a second, without the lock; returns whether writes may start
     */
    public WriteScheduler(String name, BooleanSupplier beforeEachRound) {
        this.beforeEachRound = beforeEachRound;
        this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
    }

    /** The waiting keys of one kind. */
    public final class Queue<K> {
        private final String name;
        private final WorkQueue<K> keys;
        private final Task<K> task;

        private Queue(String name, WorkQueue<K> keys, Task<K> task) {
            this.name = name;
            this.keys = keys;
            this.task = task;
        }

        public void markChanged(K key) {
            withLock(() -> keys.markChanged(key, System.nanoTime()));
        }

        public void refresh(K key) {
            withLock(() -> keys.refresh(key, System.nanoTime()));
        }

        /** Retries failed writes now. */
        public void retryAll() {
            withLock(() -> keys.retryAll(System.nanoTime()));
        }

        public int waiting() {
            lock.lock();
            try {
                return keys.waiting();
            } finally {
                lock.unlock();
            }
        }

        /** Gives one turn, if a key is due. */
        private boolean processNext(long now) {
            Optional<K> first = keys.peek(now);
            if (first.isEmpty()) {
                return false;
            }
            K key = first.get();
            switch (decide(key)) {
                case Decision.Nothing(Optional<Duration> recheckAfter) -> {
                    keys.skip(key);
                    recheckAfter.ifPresent(delay -> keys.scheduleRecheck(key, now + delay.toNanos(), now));
                }
                case Decision.Write(Callable<Outcome> write) -> {
                    if (!keys.tryBegin(key, now)) {
                        return false;
                    }
                    inFlight++;
                    Thread.ofVirtual().name("gm-write-" + name + "-" + key).start(() -> write(key, write));
                }
            }
            return true;
        }

        private Decision decide(K key) {
            try {
                return task.decide(key);
            } catch (RuntimeException e) {
                // treat this like a failed write, so that it is retried, but not at once
                return new Decision.Write(() -> {
                    throw e;
                });
            }
        }

        private void write(K key, Callable<Outcome> write) {
            Outcome outcome;
            try {
                outcome = write.call();
            } catch (Exception e) {
                LOG.warnf("can't write %s for %s: %s", name, key, e.toString());
                LOG.debug("the full error", e);
                outcome = Outcome.FAILED;
            }
            Outcome result = outcome;
            withLock(() -> {
                inFlight--;
                long now = System.nanoTime();
                switch (result) {
                    case DONE -> keys.complete(key, now);
                    case REQUEUE_NOW -> keys.completeAndRequeue(key, now);
                    case REQUEUE -> {
                        keys.markChanged(key, now);
                        keys.complete(key, now);
                    }
                    case FAILED -> keys.fail(key, now);
                }
            });
        }
    }

    /** Adds a queue with a lower priority than the previous ones. Call this only before {@link #start}. */
    public <K> Queue<K> addQueue(String name, WorkQueue<K> keys, Task<K> task) {
        Queue<K> queue = new Queue<>(name, keys, task);
        queues.add(queue);
        return queue;
    }

    public void start() {
        thread.start();
    }

    private void withLock(Runnable action) {
        lock.lock();
        try {
            action.run();
            woken = true;
            wakeup.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        while (true) {
            try {
                boolean open = beforeEachRound.getAsBoolean();
                lock.lockInterruptibly();
                try {
                    if (closed) {
                        return;
                    }
                    if (!open || !processNextKey()) {
                        await(open);
                    }
                } finally {
                    lock.unlock();
                }
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                LOG.error("the scheduler continues after an error", e);
            }
        }
    }

    private boolean processNextKey() {
        long now = System.nanoTime();
        for (Queue<?> queue : queues) {
            if (queue.processNext(now)) {
                return true;
            }
        }
        return false;
    }

    private void await(boolean open) throws InterruptedException {
        long wait = open ? untilNextTurn() : WAIT_TO_OPEN.toNanos();
        // until writes may start, changes need not wake the thread
        while (!(woken && open) && !closed && wait > 0) {
            wait = wakeup.awaitNanos(wait);
        }
        woken = false;
    }

    private long untilNextTurn() {
        long now = System.nanoTime();
        long wait = MAX_WAIT.toNanos();
        for (Queue<?> queue : queues) {
            long next = queue.keys.nextTurnAt(now);
            if (next != Long.MAX_VALUE) {
                wait = Math.min(wait, Math.max(next - now, MIN_WAIT.toNanos()));
            }
        }
        return wait;
    }

    /** Stops giving turns, and waits briefly for writes in progress. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            wakeup.signalAll();
            long left = STOP_TIMEOUT.toNanos();
            while (inFlight > 0 && left > 0) {
                left = wakeup.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
            thread.interrupt();
        }
    }
}
