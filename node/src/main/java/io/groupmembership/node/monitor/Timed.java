package io.groupmembership.node.monitor;

/** An object with a timer in the event loop. */
abstract class Timed {
    /** No next time. */
    static final long NEVER = Long.MAX_VALUE;

    /** Only {@link Timers} changes these fields, because it sorts by them. */
    long deadlineNanos = NEVER;

    long sequence;

    /** Handles the timer, and returns its next time, in nanoseconds of the clock, or {@link #NEVER}. */
    abstract long take(long nowNanos);
}
