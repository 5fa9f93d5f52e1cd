package io.groupmembership.membership.detection;

import io.groupmembership.protocol.heartbeat.Availability;

/**
 * A probe of a member on behalf of its monitor: {@value #PINGS} pings, a fifth of the interval apart, until one is
 * answered. An answer is reported at once, a failure a fifth of the interval after the last ping.
 *
 * <p>A probe does not extend the lease: it only finds out which nodes can reach the member.
 */
public final class PeerProbe {
    static final int PINGS = 3;

    /** The delay before another ping to an agent that is opening its stream. */
    private static final long RETRY_NANOS = 25_000_000;

    /** How long to wait for such an agent. It is a little longer than an agent reports that it is connecting. */
    private static final long CONNECT_TIMEOUT_NANOS = 3_500_000_000L;

    private final long pingSpacingNanos;
    private final long begunNanos;
    private int sent;
    private long dueNanos;
    private boolean done;

    public PeerProbe(long intervalNanos, long nowNanos) {
        this.pingSpacingNanos = intervalNanos / PingRounds.PARTS;
        this.dueNanos = nowNanos;
        this.begunNanos = nowNanos;
    }

    public long dueNanos() {
        return dueNanos;
    }

    /** What the caller of {@link #tick} must do. */
    public enum Step {
        PING,
        FAILED,
        NOTHING
    }

    public Step tick(long nowNanos) {
        if (done || nowNanos - dueNanos < 0) {
            return Step.NOTHING;
        }
        dueNanos = nowNanos + pingSpacingNanos;
        if (sent < PINGS) {
            sent++;
            return Step.PING;
        }
        done = true;
        return Step.FAILED;
    }

    /** Restarts the probe at {@link #dueNanos} if the agent is still connecting, and returns whether it did. */
    public boolean restartIfConnecting(Availability answer, long nowNanos) {
        boolean retries = answer == Availability.CONNECTING && !done && nowNanos - begunNanos < CONNECT_TIMEOUT_NANOS;
        if (retries) {
            sent = 0;
            dueNanos = nowNanos + RETRY_NANOS;
        }
        return retries;
    }

    /** Ends the probe with an answer. Returns false if it had already succeeded or failed. */
    public boolean onAnswer() {
        boolean isFirst = !done;
        done = true;
        return isFirst;
    }

    public boolean isDone() {
        return done;
    }
}
