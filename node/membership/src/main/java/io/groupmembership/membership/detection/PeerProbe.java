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

    /** How soon to ask an agent again that is opening its stream. */
    private static final long RETRY_NANOS = 25_000_000;

    /** A little longer than an agent says so. */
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

    /** The action for a turn. */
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

    /** Returns whether this answer leaves the member's availability open. The probe then starts over, at {@link #dueNanos}. */
    public boolean restartIfConnecting(Availability answer, long nowNanos) {
        boolean retries = answer == Availability.CONNECTING && !done && nowNanos - begunNanos < CONNECT_TIMEOUT_NANOS;
        if (retries) {
            sent = 0;
            dueNanos = nowNanos + RETRY_NANOS;
        }
        return retries;
    }

    /** The member answered; false if this was already known, or is too late. */
    public boolean onAnswer() {
        boolean isFirst = !done;
        done = true;
        return isFirst;
    }

    public boolean isDone() {
        return done;
    }
}
