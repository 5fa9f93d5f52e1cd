package io.groupmembership.protocol.lease;

/**
 * The member's side of the heartbeat: which datagrams it answers, and how they affect its lease. It only gets authentic
 * datagrams. There is one object for the life of the member's process.
 *
 * <p>The rule: a ping or a confirmation counts if it is for this process's incarnation and newer than all before, by
 * assignment epoch and then by sequence. A probe comes from a node that is not the monitor. It is answered but does not
 * extend the lease, so probes have no order. Acks are numbered by one counter for the whole process, so that an old ack
 * is never mistaken for a new one, whatever its incarnation or epoch.
 *
 * <p>An ack that is not confirmed is sent again, as a new one, up to {@value #MAX_REPEATS} times, at the intervals
 * that the ping asks for: the ack or its confirmation may have been lost, and the next round is an interval away.
 *
 * <p>Invariant: an incarnation is adopted only if it is greater than all earlier ones. Not thread-safe.
 */
public class MemberHeartbeat {
    /** Returned instead of an ack's number if nothing should be sent. */
    public static final long NONE = 0;

    private static final int MAX_REPEATS = 3;

    private final Drift drift;
    private long incarnation;
    private MemberLease lease;
    private boolean ended;
    private long acks;
    private long firstAckNanos;
    private long repeatNanos;
    private long repeatDueNanos;
    private int repeatsLeft;

    public MemberHeartbeat(Drift drift) {
        this.drift = drift;
        this.lease = new MemberLease(drift);
    }

    /** Adopts this incarnation; false if the present or an earlier one is the same or greater. */
    public boolean adopt(long newIncarnation) {
        if (newIncarnation <= incarnation) {
            return false;
        }
        incarnation = newIncarnation;
        ended = false;
        begin();
        return true;
    }

    /** The present incarnation, 0 before the first. */
    public long incarnation() {
        return incarnation;
    }

    /** Ends the membership: answers nothing until the next incarnation is adopted. */
    public void end() {
        begin();
        ended = true;
    }

    private void begin() {
        lease = new MemberLease(drift);
        repeatsLeft = 0;
    }

    /**
     * Returns the number of the ack to send, or {@link #NONE}.
     *
     * @param repeatAfterNanos the time without a confirmation after which the ack is sent again; 0 for never
     */
    public long pinged(long pingedIncarnation, int epoch, long sequence, long repeatAfterNanos, long nowNanos) {
        if (!holds(pingedIncarnation) || !lease.isNews(epoch, sequence)) {
            return NONE;
        }
        firstAckNanos = nowNanos;
        repeatNanos = repeatAfterNanos;
        repeatDueNanos = nowNanos + repeatAfterNanos;
        repeatsLeft = repeatAfterNanos > 0 ? MAX_REPEATS : 0;
        return ++acks;
    }

    /** Whether the last ack must be sent again at {@link #repeatDueNanos}, unless it is confirmed before. */
    public boolean awaitsConfirmation() {
        return repeatsLeft > 0;
    }

    public long repeatDueNanos() {
        return repeatDueNanos;
    }

    /** Returns the number of the ack that must now be sent to replace the last one, or {@link #NONE}. */
    public long repeated(long nowNanos) {
        if (repeatsLeft == 0 || nowNanos - repeatDueNanos < 0) {
            return NONE;
        }
        repeatsLeft--;
        repeatDueNanos = nowNanos + repeatNanos;
        return ++acks;
    }

    /** Returns the number of the answer to send, or {@link #NONE}. */
    public long probed(long probedIncarnation) {
        return holds(probedIncarnation) ? ++acks : NONE;
    }

    /**
     * Handles the monitor's confirmation of an ack, which may extend the lease.
     *
     * @param ackSentNanos the time at which this process sent it, by its own clock; the confirmation returns it from
     *     the ack
     * @param grantedNanos the duration of the lease that the monitor has granted
     * @return whether the confirmation counted
     */
    public boolean confirmed(
            long confirmedIncarnation, int epoch, long sequence, long ackSentNanos, long grantedNanos, long nowNanos) {
        if (!holds(confirmedIncarnation) || !lease.isNews(epoch, sequence)) {
            return false;
        }
        lease.confirm(ackSentNanos, grantedNanos, nowNanos);
        if (ackSentNanos - firstAckNanos >= 0) {
            repeatsLeft = 0;
        }
        return true;
    }

    /** Whether this is the present incarnation, and has not ended. */
    public boolean holds(long other) {
        return !ended && incarnation != 0 && other == incarnation;
    }

    /** Whether the process may act as a member. */
    public boolean isValid(long nowNanos) {
        return lease.isValid(nowNanos);
    }

    /** The remaining time for which it may act as a member; not positive if it may not. */
    public long leftNanos(long nowNanos) {
        return lease.leftNanos(nowNanos);
    }
}
