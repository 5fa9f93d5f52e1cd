package io.groupmembership.membership.lead;

import io.groupmembership.membership.Member;
import java.util.OptionalLong;

/**
 * Tells whether a group's leaders fail. That begins if one loses the lead unasked before it has been ready for 30 s, and
 * ends once one has been. Not thread-safe.
 */
final class FailingLeaders {
    private static final long PROOF_NANOS = 30_000_000_000L;

    private long token;
    private OptionalLong readySinceNanos = OptionalLong.empty();
    private boolean isProven = true;
    private boolean hasLastFailed;

    void saw(Member leader, long nowNanos) {
        isProven |= nowNanos - readySinceNanos.orElse(nowNanos) >= PROOF_NANOS;
        if (leader.leadOrder() != token) {
            token = leader.leadOrder();
            hasLastFailed = !isProven;
            isProven = false;
            readySinceNanos = OptionalLong.empty();
        }
        isProven |= leader.eligibility().yields();
        readySinceNanos = leader.eligibility().unready()
                ? OptionalLong.empty()
                : OptionalLong.of(readySinceNanos.orElse(nowNanos));
    }

    boolean fail() {
        return hasLastFailed && !isProven;
    }
}
