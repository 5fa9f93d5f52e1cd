package io.groupmembership.sidecar.rules.lease;

import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;
import org.jspecify.annotations.Nullable;

/**
 * The lease as the application and its commands know it.
 *
 * <p>The rule: it is the lease that the nodes have granted, unless the group outlasts outages. It then reaches only as
 * far as a lease of the default policy, and the agent renews it as often, for as long as the granted one lasts. So no
 * promise is long, and an agent that stops renewing can soon {@linkplain LeaseRelease say goodbye}. It stops when its
 * member is revoked.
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

    /** It stays so after the policy has changed, until the long lease has run down. */
    private boolean capped;

    /** Null before the first confirmation. */
    @Nullable Long endsNanos() {
        return endsNanos;
    }

    public boolean outlasts() {
        return outlasts;
    }

    /** Only the lease before a revocation counts, whatever a node says later. */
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

    /** @param stopNanos how long before the lease's end a command is stopped */
    protected long lengthNanos(long stopNanos) {
        return Math.max(MIN_LENGTH_NANOS, RUN_NANOS + stopNanos);
    }

    /** Returns whether its end has moved. */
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

    /** As much of this stop time as the deadlines so far leave. */
    public StopTime clampStopTime(StopTime wanted) {
        if (endsNanos == null) {
            return wanted;
        }
        killAtNanos = Math.clamp(killAtNanos, wanted.killAt(endsNanos), endsNanos);
        terminateAtNanos = Math.clamp(terminateAtNanos, wanted.terminateAt(endsNanos), killAtNanos);
        return new StopTime(killAtNanos - terminateAtNanos, endsNanos - killAtNanos, wanted.roomNanos(), wanted.fit());
    }

    /** False also for a while after the policy has changed, because a lease never gets shorter. */
    boolean isShort(long nowNanos, long stopNanos) {
        return outlasts && (endsNanos == null || endsNanos - nowNanos <= lengthNanos(stopNanos));
    }
}
