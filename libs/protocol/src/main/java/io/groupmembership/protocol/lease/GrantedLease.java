package io.groupmembership.protocol.lease;

/**
 * The monitor's side of a member's lease; {@link MemberLease} is the member's.
 *
 * <p>The rule: the monitor waits L from the arrival of each ack, whether or not the confirmation arrived; of several
 * deadlines the latest counts. A node that takes a member over from another monitor waits A(1+d) + Lmax from then. A is
 * the lease of a node: for that long, the previous monitor may continue to confirm without knowing about the change.
 * Its last grant runs for at most Lmax, the longest L that this incarnation was ever given.
 *
 * <p>Once the monitor has sent a suspicion, or was told to revoke, it stops confirming in this epoch; only a new epoch,
 * with a new object, ends that.
 *
 * <p>Invariant: the end never moves back. Not thread-safe.
 */
public class GrantedLease {
    private boolean granted;
    private long endNanos;
    private boolean promised;

    /** Creates the lease for a member that was never confirmed in this incarnation. */
    public GrantedLease() {}

    /**
     * Creates the lease for a member that had another monitor.
     *
     * @param takenOverNanos the time at which the change of monitors was applied here
     * @param nodeLeaseNanos the duration of a node's lease (A)
     * @param longestNanos the longest lease that this incarnation was ever granted (Lmax)
     */
    public GrantedLease(long takenOverNanos, long nodeLeaseNanos, long longestNanos, Drift drift) {
        granted = true;
        endNanos = takenOverNanos + drift.waited(nodeLeaseNanos) + longestNanos;
    }

    /**
     * Extends the lease for an authentic ack, unless the monitor has stopped confirming.
     *
     * @param termNanos the duration of the lease to grant (L)
     * @return whether to confirm it, with that L
     */
    public boolean acked(long nowNanos, long termNanos) {
        if (promised) {
            return false;
        }
        long end = nowNanos + termNanos;
        if (!granted || end - endNanos > 0) {
            endNanos = end;
            granted = true;
        }
        return true;
    }

    /** Stops confirming acks, so that the lease is never extended again. */
    public void promise() {
        promised = true;
    }

    public boolean isPromised() {
        return promised;
    }

    /**
     * The time from which the member surely no longer believes in its membership.
     *
     * @param otherwise the answer if nothing was ever granted
     */
    public long endNanos(long otherwise) {
        return granted ? endNanos : otherwise;
    }

    /** Whether the member surely no longer believes in its membership. */
    public boolean isOver(long nowNanos) {
        return !granted || nowNanos - endNanos >= 0;
    }
}
