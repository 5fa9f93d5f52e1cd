package io.groupmembership.node.http.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FairQuotaTest {
    private final AtomicLong nowNanos = new AtomicLong();
    private final FairQuota quota = new FairQuota(100, nowNanos::get);

    @Test
    void aLoneNamespaceMayUseEverything() {
        assertThat(quota.tryAcquire("b", 100, 0)).isTrue();
        assertThat(quota.tryAcquire("b", 1, 0)).isFalse();

        assertThat(quota.mustGiveWay("b")).isFalse();
    }

    @Test
    void aNamespaceThatIsCrowdedOutMayTakeHalfOfTheReserve() {
        quota.tryAcquire("b", 80, 20);

        assertThat(quota.tryAcquire("b", 1, 20)).isFalse();
        assertThat(quota.tryAcquire("a", 10, 20)).isTrue();
        assertThat(quota.tryAcquire("c", 1, 20)).isFalse();
    }

    @Test
    void afterARefusalTheLargeHolderGivesWayDownToAnEqualShare() {
        quota.tryAcquire("b", 100, 0);

        assertThat(quota.tryAcquire("a", 10, 0)).isFalse();

        assertThat(quota.mustGiveWay("a")).isFalse();
        quota.release("b", 49);
        assertThat(quota.mustGiveWay("b")).isTrue();
        quota.release("b", 1);
        assertThat(quota.mustGiveWay("b")).isFalse();
    }

    @Test
    void nobodyGivesWayToAClientThatNoLongerAsks() {
        quota.tryAcquire("b", 100, 0);
        quota.tryAcquire("a", 10, 0);

        nowNanos.addAndGet(FairQuota.GIVE_WAY_TIME.toNanos());

        assertThat(quota.mustGiveWay("b")).isFalse();
    }
}
