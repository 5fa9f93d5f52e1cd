package io.groupmembership.membership.detection;

/**
 * A probe of a member on behalf of its monitor: {@value #PINGS} pings, a fifth of the interval apart, until one is
 * answered. An answer is reported at once, a failure a fifth of the interval after the last ping.
 *
 * <p>A probe does not extend the lease: it only finds out which nodes can reach the member.
 */
public final class PeerProbe {
    static final int PINGS = 3;

    private final long partNanos;
    private int sent;
    private long dueNanos;
    private boolean done;

    public PeerProbe(long intervalNanos, long nowNanos) {
        this.partNanos = intervalNanos / PingRounds.PARTS;
        this.dueNanos = nowNanos;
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

    public Step turn(long nowNanos) {
        if (done || nowNanos - dueNanos < 0) {
            return Step.NOTHING;
        }
        dueNanos = nowNanos + partNanos;
        if (sent < PINGS) {
            sent++;
            return Step.PING;
        }
        done = true;
        return Step.FAILED;
    }

    /** The member answered; false if this was already known, or is too late. */
    public boolean answered() {
        boolean news = !done;
        done = true;
        return news;
    }

    public boolean isDone() {
        return done;
    }
}
