package io.groupmembership.sidecar.rules.timing;

import io.groupmembership.protocol.lease.OwnState;
import java.util.OptionalLong;

/**
 * Decides when an agent moves its stream to another node. A stream from a node that is frozen or cut off looks like
 * that of a quiet group, so the agent needs another sign that it is missing changes.
 *
 * <p>The rule: a stream of the member's {@link OwnState} is behind if a heartbeat has carried a later position at which
 * that state changed. Any stream may be behind if the lease has run out, because a removed member gets no heartbeats. If such a
 * stream brings nothing for one interval, or for a second if that is less, the agent moves. The time doubles with each
 * move that brings no view, so that slow nodes get the time to answer. Once a node has sent the own state of a member
 * without a lease, the agent stays there for eight seconds. Otherwise the agents that an overload has fenced would keep
 * it up by reconnecting.
 *
 * <p>Not thread-safe.
 */
public class StreamLag {
    private static final long SECOND_NANOS = 1_000_000_000;
    /** The agent gives a node eight seconds at most. */
    private static final int MAX_DOUBLINGS = 3;
    /** The time that a new member waits for its first lease before that counts as a sign. */
    private static final long FIRST_LEASE_NANOS = 5 * SECOND_NANOS;

    /** The log position of the stream's last event; 0 before the first. */
    private long knownPosition;

    private long heardPosition;

    private boolean expectsEvent;
    private long behindSinceNanos;
    private long leaseEndsNanos;
    private long progressNanos;
    private long lagTimeoutNanos = SECOND_NANOS;
    private int moves;

    /** Present once the stream has brought the state of a member without a lease. */
    private OptionalLong restEndsNanos = OptionalLong.empty();

    public StreamLag(long nowNanos) {
        this.leaseEndsNanos = nowNanos + FIRST_LEASE_NANOS;
        this.progressNanos = nowNanos;
    }

    /**
     * @param position the log position of the last change of the member's state
     * @param intervalNanos the time between heartbeats; 0 if this one does not say
     */
    public void heardOf(long position, long intervalNanos, long nowNanos) {
        if (!isBehind()) {
            behindSinceNanos = nowNanos;
        }
        heardPosition = Math.max(heardPosition, position);
        if (intervalNanos > 0) {
            lagTimeoutNanos = Math.min(intervalNanos, SECOND_NANOS);
        }
    }

    /** An agent without a stream needs one now. It counts as behind until its next event. */
    public void expectEvent(long nowNanos) {
        expectsEvent = true;
        behindSinceNanos = nowNanos;
    }

    public void leaseEndsAt(long endsNanos, long nowNanos) {
        if (leaseEndsNanos - nowNanos <= 0) {
            moves = 0;
        }
        leaseEndsNanos = endsNanos;
        restEndsNanos = OptionalLong.empty();
    }

    /** Records that the stream has delivered the member's own state. */
    public void reached(long position) {
        knownPosition = position;
        expectsEvent = false;
        moves = 0;
        if (leaseEndsNanos - progressNanos <= 0 && restEndsNanos.isEmpty()) {
            restEndsNanos = OptionalLong.of(progressNanos + restNanos());
        }
    }

    protected long restNanos() {
        return SECOND_NANOS << MAX_DOUBLINGS;
    }

    /** Records that a stream was requested, or has delivered some bytes. */
    public void progressed(long nowNanos) {
        progressNanos = nowNanos;
    }

    public void moved(long nowNanos) {
        moves = Math.min(moves + 1, MAX_DOUBLINGS);
        restEndsNanos = OptionalLong.empty();
        progressNanos = nowNanos;
    }

    /** Whether a heartbeat has shown that changes are missing. */
    public boolean isBehind() {
        return expectsEvent || heardPosition > knownPosition;
    }

    /** The time until the agent moves, unless something happens before; not positive if it should move now. */
    public long leftNanos(long nowNanos) {
        long untilSign = leaseEndsNanos - nowNanos;
        long untilRested = Long.MIN_VALUE;
        if (isBehind()) {
            untilSign = Math.min(untilSign, behindSinceNanos - nowNanos);
        } else if (restEndsNanos.isPresent()) {
            untilRested = restEndsNanos.getAsLong() - nowNanos;
        }
        // a new connection needs a handshake, however short the interval is
        long timeoutNanos = expectsEvent ? SECOND_NANOS : lagTimeoutNanos;
        return Math.max(untilRested, Math.max(untilSign, progressNanos - nowNanos) + (timeoutNanos << moves));
    }
}
