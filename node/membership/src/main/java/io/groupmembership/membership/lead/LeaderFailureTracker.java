package io.groupmembership.membership.lead;

import io.groupmembership.membership.Member;
import java.util.OptionalLong;

/**
 * Detects that a group's leaders keep failing. That state begins when a leader loses the lead, without being asked to,
 * before it has been ready for 30 s. It ends when a leader has been ready for that long. Not thread-safe.
 */
final class LeaderFailureTracker {
    private static final long STABLE_AFTER_NANOS = 30_000_000_000L;

    private long token;
    private OptionalLong readySinceNanos = OptionalLong.empty();
    private boolean isStable = true;
    private boolean hasLastFailed;

    void observe(Member leader, long nowNanos) {
        isStable |= nowNanos - readySinceNanos.orElse(nowNanos) >= STABLE_AFTER_NANOS;
        if (leader.leadOrder() != token) {
            token = leader.leadOrder();
            hasLastFailed = !isStable;
            isStable = false;
            readySinceNanos = OptionalLong.empty();
        }
        isStable |= leader.eligibility().yields();
        readySinceNanos = leader.eligibility().unready()
                ? OptionalLong.empty()
                : OptionalLong.of(readySinceNanos.orElse(nowNanos));
    }

    boolean areFailing() {
        return hasLastFailed && !isStable;
    }
}
