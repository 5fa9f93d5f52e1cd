package io.groupmembership.sidecar.rules.lease;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What the agent knows about its own member at one moment.
 *
 * @param incarnation the current one; 0 before the first
 * @param token the fencing token that the application sends with its writes: the incarnation, or the larger number with
 *     which the member may lead again
 * @param leads whether the member leads its group until the end of its lease; never without a lease
 * @param view the newest view number that the agent knows; 0 before the first
 * @param leaseEndsNanos when the lease of this incarnation ends or ended, by the agent's clock; null before its first
 *     confirmation, after its end, and for members without leases
 * @param heartbeatPath how the last confirmation of this lease arrived; null if there is no lease
 * @param atNanos the moment, by the same clock
 */
public record MemberSnapshot(
        MemberState state,
        UUID instance,
        long incarnation,
        long token,
        boolean leads,
        long view,
        @Nullable Long leaseEndsNanos,
        @Nullable DatagramPath heartbeatPath,
        long atNanos) {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Returns a copy without token or lease, as if the nodes had not decided on the join yet. */
    public MemberSnapshot withheld() {
        boolean held = state == MemberState.MEMBER || state == MemberState.FENCED;
        return new MemberSnapshot(held ? MemberState.JOINING : state, instance, 0, 0, false, 0, null, null, atNanos);
    }

    /** Returns a copy that does not lead, for a reader whose job runs in another process. */
    public MemberSnapshot withoutLead() {
        return new MemberSnapshot(
                state, instance, incarnation, token, false, view, leaseEndsNanos, heartbeatPath, atNanos);
    }

    /** The rest of the lease; 0 if it has run out, null if there is none. */
    public @Nullable Long leaseRemainingMillis() {
        return leaseEndsNanos == null ? null : Math.max(0, leaseEndsNanos - atNanos) / NANOS_PER_MILLI;
    }
}
