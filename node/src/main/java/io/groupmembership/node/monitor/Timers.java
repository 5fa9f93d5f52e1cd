package io.groupmembership.node.monitor;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The timers of the event loop. Used only on the event loop.
 *
 * <p>They are sorted, not kept in a wheel of arrays: all members that a node takes over are due at once, and each slot
 * of such a wheel would grow to hold them. Urgent timers run first, so that such a burst does not delay them.
 * Those of members with work come next, because a late lease stops that work.
 */
final class Timers {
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

    private final NavigableSet<Timed> urgent = new TreeSet<>(BY_DEADLINE);
    private final NavigableSet<Timed> working = new TreeSet<>(BY_DEADLINE);
    private final NavigableSet<Timed> others = new TreeSet<>(BY_DEADLINE);
    private long lastSequence;
    private int routine;

    static long tickEndNanos(long nowNanos) {
        return nowNanos - Math.floorMod(nowNanos, TICK_NANOS) + TICK_NANOS;
    }

    /** Whether there are so few timers that the loop can sleep until the next one. */
    boolean areFew() {
        return size() <= FEW;
    }

    /** Whether the loop may sleep for {@value #ROUTINE_TICKS} ticks. */
    boolean areRoutine() {
        return routine == size() && routine <= MAX_ROUTINE;
    }

    private int size() {
        return urgent.size() + working.size() + others.size();
    }

    /** When the next timer is due, in nanoseconds of the clock; {@link Timed#NEVER} if there is none. */
    long nextNanos() {
        return Math.min(nextNanos(urgent), Math.min(nextNanos(working), nextNanos(others)));
    }

    private static long nextNanos(NavigableSet<Timed> waiting) {
        return waiting.isEmpty() ? Timed.NEVER : waiting.first().deadlineNanos;
    }

    private NavigableSet<Timed> queueOf(Timed timed) {
        return timed.isUrgent() ? urgent : timed.hasWork() ? working : others;
    }

    /** Sets the next time, replacing any previous one. */
    void set(Timed timed, long deadlineNanos) {
        cancel(timed);
        timed.deadlineNanos = deadlineNanos;
        timed.sequence = ++lastSequence;
        timed.countsAsRoutine = timed.isRoutine();
        routine += timed.countsAsRoutine ? 1 : 0;
        queueOf(timed).add(timed);
    }

    void cancel(Timed timed) {
        if (timed.deadlineNanos != Timed.NEVER) {
            queueOf(timed).remove(timed);
            removed(timed);
        }
    }

    private void removed(Timed timed) {
        timed.deadlineNanos = Timed.NEVER;
        routine -= timed.countsAsRoutine ? 1 : 0;
    }

    /**
     * Runs the timers that are due.
     *
     * @param most the limit on timers to run now; the others run late, in the next pass
     * @return whether some are left for the next pass
     */
    boolean takeTurns(int most, long nowNanos) {
        for (int done = 0; done < most && nextNanos() <= nowNanos; done++) {
            NavigableSet<Timed> rest = nextNanos(working) <= nowNanos ? working : others;
            run((nextNanos(urgent) <= nowNanos ? urgent : rest).removeFirst(), nowNanos);
        }
        return nextNanos() <= nowNanos;
    }

    private void run(Timed timed, long nowNanos) {
        removed(timed);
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

        /** Whether its next turn, and any answer until then, can wait for {@value #ROUTINE_TICKS} ticks. */
        boolean isRoutine() {
            return false;
        }

        /** Always the same for one object. */
        boolean isUrgent() {
            return false;
        }

        /** Always the same for one object. */
        boolean hasWork() {
            return false;
        }

        /** Handles the timer, and returns its next time, in nanoseconds of the clock, or {@link #NEVER}. */
        abstract long take(long nowNanos);
    }
}
