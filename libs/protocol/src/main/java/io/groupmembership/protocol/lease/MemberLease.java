package io.groupmembership.protocol.lease;

/**
 * The member's side of the lease of one incarnation; {@link GrantedLease} is the monitor's.
 *
 * <p>The rule: a confirmation means that an ack arrived, and grants L. The member believes in its membership for
 * L/(1+d) from the moment it <em>sent</em> that ack. The monitor waits L from the moment it <em>received</em> it, which
 * is later. So the member stops believing in its membership before the monitor may report it as gone, however long
 * datagrams travel. Nothing else extends the lease: neither a ping, nor the answer to the join, nor the arrival time of
 * the confirmation. The lease begins with the first confirmation.
 *
 * <p>Datagrams are ordered by assignment epoch, then by sequence: only newer ones have an effect, so neither a
 * duplicate nor a replaced monitor can extend the lease.
 *
 * <p>Invariant: the deadline never moves back. Not thread-safe.
 */
public class MemberLease {
    private final Drift drift;
    private int epoch = -1;
    private long sequence = -1;
    private boolean confirmed;
    private long deadlineNanos;

    public MemberLease(Drift drift) {
        this.drift = drift;
    }

    /** Records an authentic datagram; false if it is not newer than earlier ones, and has no effect. */
    public boolean isNews(int datagramEpoch, long datagramSequence) {
        if (datagramEpoch < epoch || (datagramEpoch == epoch && datagramSequence <= sequence)) {
            return false;
        }
        epoch = datagramEpoch;
        sequence = datagramSequence;
        return true;
    }

    /**
     * Extends the lease for a confirmation that {@link #isNews} has accepted.
     *
     * @param ackSentNanos the time at which this process sent the ack, by its own clock
     * @param grantedNanos the duration of the lease that the monitor has granted (L)
     */
    public void confirm(long ackSentNanos, long grantedNanos, long nowNanos) {
        if (ackSentNanos - nowNanos > 0) {
            return;
        }
        long end = ackSentNanos + drift.held(grantedNanos);
        if (!confirmed || end - deadlineNanos > 0) {
            deadlineNanos = end;
            confirmed = true;
        }
    }

    /** Whether the process may act as a member. */
    public boolean isValid(long nowNanos) {
        return confirmed && deadlineNanos - nowNanos > 0;
    }

    /** Returns how much longer the process may act as a member; not positive if it may not. */
    public long leftNanos(long nowNanos) {
        return confirmed ? deadlineNanos - nowNanos : 0;
    }
}
