package io.groupmembership.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.protocol.lease.Drift;
import io.groupmembership.protocol.lease.StopTime;
import org.junit.jupiter.api.Test;

class GroupPolicyTest {
    @Test
    void aHundredSecondsNeedTenMissesOfFifteenSeconds() {
        assertThat(GroupPolicy.outlasting(100_000, 7))
                .isEqualTo(new GroupPolicy(15_000, 10, 7, GroupPolicy.Seats.ONE, false, 100_000));
    }

    @Test
    void aCommandWithTheUsualStopTimeOutlastsEveryTimeThatIsAllowed() {
        for (long millis = GroupPolicy.MIN_OUTLAST_MILLIS; millis <= GroupPolicy.MAX_OUTLAST_MILLIS; millis += 500) {
            GroupPolicy policy = GroupPolicy.outlasting(millis, 1);
            long intervalNanos = policy.intervalMillis() * 1_000_000;
            StopTime time = StopTime.of(2_000_000_000, intervalNanos, intervalNanos * policy.misses());

            assertThat(time.terminateAt(Drift.BOUND.held(intervalNanos * policy.misses())) - intervalNanos)
                    .isGreaterThan(millis * 1_000_000);
            assertThat(ClusterTiming.DEFAULT.seatsFor(policy)).isEqualTo(GroupPolicy.Seats.ONE);
        }
    }
}
