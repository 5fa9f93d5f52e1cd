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
 * that answers, so without that order the loss of many members would make the loop too late to renew the leases of the rest.
 */
final class Timers {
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

    /** One of this many turns goes to the timer that is most overdue, so that no priority waits forever. */
    private static final int OLDEST_EVERY = 16;

    /** Pings of one tick are sent together, so members wake the loop at most 120 times a second. */
    static final long TICK_NANOS = 1L << 23;

    /** Most ticks have a timer if there are more. */
    private static final int FEW = 64;

    /** A wake-up costs as much as several heartbeats, so routine timers are collected for this many ticks: 34 ms. */
    static final int ROUTINE_TICKS = 4;

    /** The acks of more routine timers might not fit into the socket's buffer while the loop sleeps. */
    private static final int MAX_ROUTINE = 8_192;

    private static final Comparator<Timed> BY_DEADLINE =
            Comparator.<Timed>comparingLong(timed -> timed.deadlineNanos).thenComparingLong(timed -> timed.sequence);

    private final Map<Priority, NavigableSet<Timed>> queues = new EnumMap<>(Priority.class);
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

    /** When the next timer is due, in nanoseconds of the clock; {@link Timed#NEVER} if there is none. */
    long nextNanos() {
        Timed next = next(Long.MIN_VALUE);
        return next == null ? Timed.NEVER : next.deadlineNanos;
    }

    /** Returns the most important timer that is due by this time, or else the earliest one. */
    private @Nullable Timed next(long dueByNanos) {
        Timed earliest = null;
        for (NavigableSet<Timed> queue : queues.values()) {
            if (!queue.isEmpty()) {
                Timed first = queue.first();
                if (first.deadlineNanos <= dueByNanos) {
                    return first;
                }
                earliest = earliest == null || first.deadlineNanos < earliest.deadlineNanos ? first : earliest;
            }
        }
        return earliest;
    }

    private NavigableSet<Timed> queueOf(Timed timed) {
        return queues.computeIfAbsent(timed.queuedAs, _ -> new TreeSet<>(BY_DEADLINE));
    }

    /** Sets the next time, replacing any previous one. */
    void set(Timed timed, long deadlineNanos) {
        cancel(timed);
        timed.deadlineNanos = deadlineNanos;
        timed.sequence = ++lastSequence;
        timed.countsAsRoutine = timed.isRoutine();
        routine += timed.countsAsRoutine ? 1 : 0;
        size++;
        timed.queuedAs = timed.priority();
        queueOf(timed).add(timed);
    }

    /** Moves a timer that is set to the queue of its present priority. */
    void updatePriority(Timed timed) {
        if (timed.deadlineNanos != Timed.NEVER && timed.priority() != timed.queuedAs) {
            set(timed, timed.deadlineNanos);
        }
    }

    void cancel(Timed timed) {
        if (timed.deadlineNanos != Timed.NEVER) {
            queueOf(timed).remove(timed);
            timed.deadlineNanos = Timed.NEVER;
            routine -= timed.countsAsRoutine ? 1 : 0;
            size--;
        }
    }

    /**
     * Runs the timers that are due.
     *
     * @param most the limit on timers to run now; the others run late, in the next pass
     * @return whether some are left for the next pass
     */
    boolean takeTurns(int most, long nowNanos) {
        for (int turn = 1; turn <= most; turn++) {
            Timed next = next(turn % OLDEST_EVERY == 0 ? Long.MIN_VALUE : nowNanos);
            if (next == null || next.deadlineNanos > nowNanos) {
                return false;
            }
            run(next, nowNanos);
        }
        return nextNanos() <= nowNanos;
    }

    private void run(Timed timed, long nowNanos) {
        cancel(timed);
        // reschedule even after an exception: an object without a timer would never run again
        long nextNanos = nowNanos + TICK_NANOS;
        try {
            nextNanos = timed.take(nowNanos);
        } finally {
            if (nextNanos != Timed.NEVER) {
                set(timed, Math.max(nowNanos + TICK_NANOS, nextNanos));
            }
        }
    }

    /** An object with a timer in the event loop. */
    abstract static class Timed {
        /** No next time. */
        static final long NEVER = Long.MAX_VALUE;

        /** Only {@link Timers} changes these fields, because it sorts by them. */
        long deadlineNanos = NEVER;

        long sequence;
        private boolean countsAsRoutine;
        private Priority queuedAs = Priority.NORMAL;

        /** Whether its next turn, and any answer until then, can wait for {@value #ROUTINE_TICKS} ticks. */
        boolean isRoutine() {
            return false;
        }

        Priority priority() {
            return Priority.NORMAL;
        }

        /** Handles the timer, and returns its next time, in nanoseconds of the clock, or {@link #NEVER}. */
        abstract long take(long nowNanos);
    }
}
