package io.groupmembership.node.monitor;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The timers of the event loop. Used only on the event loop.
 *
 * <p>They are sorted, not kept in a wheel of arrays: all members that a node takes over are due at once, and each slot
 * of such a wheel would grow to hold them.
 *
 * <p>Timers that are due run in the order of their {@link Priority}. A silent member costs several times as much as one
 * that answers, so without that order the loss of many members would make the loop too late to renew the leases of the
 * rest.
 */
final class TimerQueue {
    enum Priority {
        /** A member with a short lease. */
        URGENT,
        /** A member that leads, is next in line or takes shards. A late lease stops that work. */
        WORKING,
        NORMAL,
        /** A working member that has missed a round. */
        WORKING_BUT_SILENT,
        /** Any other member that does not answer. */
        SILENT
    }

    /** Once in this many times, the most overdue timer runs first, so that no priority waits forever. */
    private static final int OLDEST_EVERY = 16;

    /**
     * The length of a tick, about 8 ms. Pings of one tick are sent together, so members wake the loop at most 120 times
     * a second.
     */
    static final long TICK_NANOS = 1L << 23;

    /** Up to this many timers, the loop sleeps until the next one. With more, most ticks have a timer anyway. */
    private static final int FEW = 64;

    /** A wake-up costs as much as several heartbeats, so routine timers are collected for this many ticks: 34 ms. */
    static final int ROUTINE_TICKS = 4;

    /**
     * With more routine timers than this, the loop skips no ticks: their acks might not fit into the socket's buffer
     * while the loop sleeps.
     */
    private static final int MAX_ROUTINE = 8_192;

    private static final Comparator<Timer> BY_DEADLINE =
            Comparator.<Timer>comparingLong(timer -> timer.deadlineNanos).thenComparingLong(timer -> timer.sequence);

    private final Map<Priority, NavigableSet<Timer>> queues = new EnumMap<>(Priority.class);
    private long lastSequence;
    private int size;
    private int routine;

    static long tickEndNanos(long nowNanos) {
        return nowNanos - Math.floorMod(nowNanos, TICK_NANOS) + TICK_NANOS;
    }

    /** Whether there are so few timers that the loop can sleep until the next one. */
    boolean areFew() {
        return size <= FEW;
    }

    /** Whether the loop may sleep for {@value #ROUTINE_TICKS} ticks. */
    boolean areRoutine() {
        return routine == size && routine <= MAX_ROUTINE;
    }

    /** Returns when the next deadliner is due, in nanoseconds of the clock; {@link Timer#NEVER} if there is none. */
    long nextNanos() {
        Timer next = next(Long.MIN_VALUE);
        return next == null ? Timer.NEVER : next.deadlineNanos;
    }

    /** Returns the most important timer that is due by this time, or else the earliest one. */
    private @Nullable Timer next(long dueByNanos) {
        Timer earliest = null;
        for (NavigableSet<Timer> queue : queues.values()) {
            if (!queue.isEmpty()) {
                Timer first = queue.first();
                if (first.deadlineNanos <= dueByNanos) {
                    return first;
                }
                earliest = earliest == null || first.deadlineNanos < earliest.deadlineNanos ? first : earliest;
            }
        }
        return earliest;
    }

    private NavigableSet<Timer> queueOf(Timer timer) {
        return queues.computeIfAbsent(timer.queuedAs, _ -> new TreeSet<>(BY_DEADLINE));
    }

    /** Sets the next deadline, replacing any previous one. */
    void set(Timer timer, long deadlineNanos) {
        cancel(timer);
        timer.deadlineNanos = deadlineNanos;
        timer.sequence = ++lastSequence;
        timer.countsAsRoutine = timer.isRoutine();
        routine += timer.countsAsRoutine ? 1 : 0;
        size++;
        timer.queuedAs = timer.priority();
        queueOf(timer).add(timer);
    }

    /** Moves a timer that is set to the queue of its present priority. */
    void updatePriority(Timer timer) {
        if (timer.deadlineNanos != Timer.NEVER && timer.priority() != timer.queuedAs) {
            set(timer, timer.deadlineNanos);
        }
    }

    void cancel(Timer timer) {
        if (timer.deadlineNanos != Timer.NEVER) {
            queueOf(timer).remove(timer);
            timer.deadlineNanos = Timer.NEVER;
            routine -= timer.countsAsRoutine ? 1 : 0;
            size--;
        }
    }

    /**
     * Runs the timers that are due.
     *
     * @param maxTimers the limit on timers to run now; the others run late, in the next pass
     * @return whether some are left for the next pass
     */
    boolean runDue(int maxTimers, long nowNanos) {
        for (int turn = 1; turn <= maxTimers; turn++) {
            Timer next = next(turn % OLDEST_EVERY == 0 ? Long.MIN_VALUE : nowNanos);
            if (next == null || next.deadlineNanos > nowNanos) {
                return false;
            }
            run(next, nowNanos);
        }
        return nextNanos() <= nowNanos;
    }

    private void run(Timer timer, long nowNanos) {
        cancel(timer);
        // reschedule even after an exception: an object without a timer would never run again
        long nextNanos = nowNanos + TICK_NANOS;
        try {
            nextNanos = timer.fire(nowNanos);
        } finally {
            if (nextNanos != Timer.NEVER) {
                set(timer, Math.max(nowNanos + TICK_NANOS, nextNanos));
            }
        }
    }

    /** A task that the event loop runs at a deadline. */
    abstract static class Timer {
        /** The deadline of a timer that is not set. */
        static final long NEVER = Long.MAX_VALUE;

        /** Only {@link TimerQueue} changes these fields, because it sorts by them. */
        long deadlineNanos = NEVER;

        long sequence;
        private boolean countsAsRoutine;
        private Priority queuedAs = Priority.NORMAL;

        /** Whether its next run, and any answer until then, can wait for {@value #ROUTINE_TICKS} ticks. */
        boolean isRoutine() {
            return false;
        }

        Priority priority() {
            return Priority.NORMAL;
        }

        /** Handles the timer, and returns its next deadline, in nanoseconds of the clock, or {@link #NEVER}. */
        abstract long fire(long nowNanos);
    }
}
