package io.groupmembership.sidecar.rules.promise;

import io.groupmembership.protocol.lease.StopTime;
import java.util.OptionalLong;

/**
 * When one run of a leader's command gets SIGTERM and SIGKILL.
 *
 * <p>The rule: the run holds a {@linkplain Promises promise}, and is killed before that runs out. Each new promise
 * moves the deadline, but only until SIGTERM is due, because a command can't take back its shutdown. The promise is
 * given back only when no process of the run is left. A run that was stopped retires its token, so each run has its
 * own.
 *
 * <p>A planned stop may have a grace time that is longer than the stop time. The run {@linkplain Candidacy#commandRuns
 * holds the lead} meanwhile, and SIGKILL moves with each lease, up to the end of the grace time.
 *
 * <p>Not thread-safe.
 */
public class CommandDeadline {
    private long terminateAtNanos;
    private long killAtNanos;
    private OptionalLong graceEndsNanos = OptionalLong.empty();

    /** Start the command only if it {@linkplain #isStopping is not stopping} already. */
    public CommandDeadline(long promiseEndsNanos, StopTime time) {
        terminateAtNanos = time.terminateAt(promiseEndsNanos);
        killAtNanos = time.killAt(promiseEndsNanos);
    }

    /** Moves the deadlines after the member has made or prolonged a promise for the run's token. */
    public void extend(long promiseEndsNanos, StopTime time, long nowNanos) {
        if (!isStopping(nowNanos)) {
            terminateAtNanos = time.terminateAt(promiseEndsNanos);
            killAtNanos = time.killAt(promiseEndsNanos);
        } else if (graceEndsNanos.isPresent() && killAtNanos - nowNanos > 0) {
            killAtNanos = earlier(graceEndsNanos.getAsLong(), time.killAt(promiseEndsNanos));
        }
    }

    private static long earlier(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos < 0 ? oneNanos : otherNanos;
    }

    /** Begins the stop time now, unless it has begun already. */
    public void stop(long nowNanos) {
        stop(nowNanos, 0);
    }

    /** Like {@link #stop(long)}, but uses the grace time if that is longer than the stop time. */
    public void stop(long nowNanos, long graceNanos) {
        if (!isStopping(nowNanos)) {
            graceEndsNanos = OptionalLong.of(nowNanos + Math.max(graceNanos, killAtNanos - terminateAtNanos));
            killAtNanos = earlier(graceEndsNanos.getAsLong(), killAtNanos);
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
