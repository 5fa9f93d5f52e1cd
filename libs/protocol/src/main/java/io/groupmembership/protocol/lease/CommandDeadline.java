package io.groupmembership.protocol.lease;

/**
 * When one run of a leader's command gets SIGTERM and SIGKILL.
 *
 * <p>The rule: the run holds a {@linkplain Promises promise}, and is killed before that runs out. Each new promise moves
 * the deadline, but only until SIGTERM is due, because a command can't take back its shutdown. The promise is given back
 * only when no process of the run is left. A run that was stopped retires its token, so each run has its own.
 *
 * <p>Not thread-safe.
 */
public class CommandDeadline {
    private long terminateAtNanos;
    private long killAtNanos;

    /** Start the command only if it {@linkplain #isStopping is not stopping} already. */
    public CommandDeadline(long promiseEndsNanos, StopTime time) {
        terminateAtNanos = time.terminateAt(promiseEndsNanos);
        killAtNanos = time.killAt(promiseEndsNanos);
    }

    /** The member still leads with the run's token, and has made this promise. */
    public void extend(long promiseEndsNanos, StopTime time, long nowNanos) {
        if (!isStopping(nowNanos)) {
            terminateAtNanos = time.terminateAt(promiseEndsNanos);
            killAtNanos = time.killAt(promiseEndsNanos);
        }
    }

    /** Begins the stop time now, unless it has begun already. */
    public void stop(long nowNanos) {
        if (!isStopping(nowNanos)) {
            killAtNanos = killAtIfStopped(nowNanos);
            terminateAtNanos = nowNanos;
        }
    }

    /** When SIGKILL is due for a process that gets SIGTERM now: after the stop time, but never after the deadline. */
    public long killAtIfStopped(long nowNanos) {
        return killAtNanos - Math.max(0, terminateAtNanos - nowNanos);
    }

    public boolean isStopping(long nowNanos) {
        return nowNanos - terminateAtNanos >= 0;
    }

    public long terminateAtNanos() {
        return terminateAtNanos;
    }

    public long killAtNanos() {
        return killAtNanos;
    }
}
