package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import java.util.LinkedHashMap;

/**
 * Computes how much can remain of a lease that was granted under a group's earlier policy.
 *
 * <p>Once this node has applied a group's new policy, members get leases only by that policy: any other monitor has
 * applied it too, or loses its node lease, and a new monitor waits for that anyway. So a longer lease by an earlier
 * policy is over when its full time has passed since the change. If this node began to follow the log after the change,
 * the time counts from that beginning. Not thread-safe.
 */
final class OldPolicyLeases {
    private static final long MAX_LEASE_NANOS = GroupPolicy.MAX_INTERVAL_MILLIS * GroupPolicy.MAX_MISSES * 1_000_000;

    /** The oldest change comes first. */
    private final LinkedHashMap<GroupKey, Long> changedNanos = new LinkedHashMap<>();

    private boolean follows;
    private long followsSinceNanos;

    /** Records that the node follows the log from now on. It does not know when policies changed before. */
    void begin(long nowNanos) {
        changedNanos.clear();
        follows = true;
        followsSinceNanos = nowNanos;
    }

    private void beginOnce(long nowNanos) {
        if (!follows) {
            begin(nowNanos);
        }
    }

    void onPolicyChanged(GroupKey group, long nowNanos) {
        beginOnce(nowNanos);
        changedNanos.putLast(group, nowNanos);
        while (nowNanos - changedNanos.firstEntry().getValue() > MAX_LEASE_NANOS) {
            changedNanos.pollFirstEntry();
        }
    }

    /** Returns the longest time that can remain of the lease of a member that this node takes over. */
    long remainingNanos(MonitoredMember member, long nowNanos) {
        beginOnce(nowNanos);
        long longestNanos = member.member().longestLeaseMillis() * 1_000_000L;
        long sinceNanos = changedNanos.getOrDefault(member.group(), followsSinceNanos);
        long leaseNanos = Math.min(longestNanos, member.policy().leaseMillis() * 1_000_000);
        return Math.max(leaseNanos, longestNanos - (nowNanos - sinceNanos));
    }
}
