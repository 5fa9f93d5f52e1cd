package io.groupmembership.sidecar.rules.lease;

import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;
import org.jspecify.annotations.Nullable;

/**
 * The lease as the application and its commands know it.
 *
 * <p>Usually this is the lease that the nodes have granted. In a group that outlasts outages, the granted lease is very
 * long. The application then gets a lease of the default policy's length, which the agent renews at the default
 * interval until the granted lease ends or the member is revoked. So no promise is long, and an agent that stops
 * renewing can soon {@linkplain LeaseRelease release the granted lease}.
 *
 * <p>A command's deadlines never move back. So a stop time that a new policy allows grows only as the lease does.
 */
public class ApplicationLease {
    private static final long RENEWAL_NANOS = 5_000_000_000L;

    /** With the default policy and stop time, a command may run for this long after a heartbeat. */
    private static final long RUN_NANOS = 10_250_000_000L;

    private static final long MIN_LENGTH_NANOS = 12_500_000_000L;

    private @Nullable Long grantedNanos;
    private @Nullable Long endsNanos;
    private long terminateAtNanos = Long.MIN_VALUE;
    private long killAtNanos = Long.MIN_VALUE;
    private boolean outlasts;
    private boolean revoked;

    /**
     * Whether this lease is kept shorter than the granted one. After a change of policy, that lasts until the long
     * lease has run down.
     */
    private boolean capped;

    /** Returns when the lease ends; null before the first confirmation. */
    @Nullable Long endsNanos() {
        return endsNanos;
    }

    public boolean outlasts() {
        return outlasts;
    }

    /** Applies what the nodes list for the member. A revocation is final, whatever a node says later. */
    protected void onListed(boolean groupOutlasts, boolean isRevoked) {
        outlasts = groupOutlasts;
        revoked |= isRevoked;
    }

    public boolean isRevoked() {
        return revoked;
    }

    void onGranted(long untilNanos) {
        grantedNanos = untilNanos;
    }

    /**
     * Returns the length of a capped lease.
     *
     * @param stopNanos how long before the lease's end a command is stopped
     */
    protected long lengthNanos(long stopNanos) {
        return Math.max(MIN_LENGTH_NANOS, RUN_NANOS + stopNanos);
    }

    /** Renews the lease if that is due and the granted lease allows it. Returns whether its end has moved. */
    public boolean renew(WakeupTimer timer, long stopNanos) {
        if (revoked || grantedNanos == null || grantedNanos.equals(endsNanos) || grantedNanos - timer.now() <= 0) {
            return false;
        }
        long lengthNanos = lengthNanos(stopNanos);
        capped = outlasts || (capped && grantedNanos - timer.now() > lengthNanos);
        if (capped && endsNanos != null && !timer.isDueElseWake(endsNanos - lengthNanos + RENEWAL_NANOS)) {
            return false;
        }
        endsNanos = capped ? timer.now() + Math.min(lengthNanos, grantedNanos - timer.now()) : grantedNanos;
        return true;
    }

    /** Shortens a stop time so that no earlier deadline moves back, and remembers the new deadlines. */
    public StopTime clampStopTime(StopTime wanted) {
        if (endsNanos == null) {
            return wanted;
        }
        killAtNanos = Math.clamp(killAtNanos, wanted.killAt(endsNanos), endsNanos);
        terminateAtNanos = Math.clamp(terminateAtNanos, wanted.terminateAt(endsNanos), killAtNanos);
        return new StopTime(killAtNanos - terminateAtNanos, endsNanos - killAtNanos, wanted.roomNanos(), wanted.fit());
    }

    /**
     * Whether the group outlasts outages, and the lease is no longer than its cap. After a change of policy that takes
     * a while, because a lease never gets shorter.
     */
    boolean isShort(long nowNanos, long stopNanos) {
        return outlasts && (endsNanos == null || endsNanos - nowNanos <= lengthNanos(stopNanos));
    }
}
