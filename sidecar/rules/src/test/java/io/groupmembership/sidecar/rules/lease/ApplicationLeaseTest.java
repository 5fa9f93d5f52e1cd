package io.groupmembership.sidecar.rules.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ApplicationLeaseTest {
    private static final long SECOND = 1_000_000_000;

    private final WakeupTimer timer = new WakeupTimer();
    private final ApplicationLease lease = new ApplicationLease();

    private long secondsLeftAt(long second) {
        timer.advanceTo(second * SECOND);
        lease.renew(timer, 0);
        return Objects.requireNonNull(lease.endsNanos()) / SECOND - second;
    }

    @Test
    void aLongerStopTimeWaitsForTheLongerLease() {
        StopTime shrunk = StopTime.of(2 * SECOND, SECOND, 3 * SECOND);
        StopTime whole = StopTime.of(2 * SECOND, SECOND, 5 * SECOND);
        lease.onGranted(2 * SECOND);
        secondsLeftAt(0);
        assertThat(lease.clampStopTime(shrunk)).isEqualTo(shrunk);
        assertThat(lease.clampStopTime(whole).nanos()).isEqualTo(shrunk.nanos());

        lease.onGranted(5 * SECOND);
        secondsLeftAt(1);

        assertThat(lease.clampStopTime(whole)).isEqualTo(whole);
    }

    @Test
    void theRestOfALongLeaseIsNotPromisedWhenTheGroupStopsOutlasting() {
        lease.onListed(true, false);
        lease.onGranted(140 * SECOND);
        assertThat(secondsLeftAt(0)).isEqualTo(12);

        lease.onListed(false, false);

        assertThat(secondsLeftAt(5)).isEqualTo(12);
        assertThat(secondsLeftAt(130)).isEqualTo(10);
        lease.onGranted(200 * SECOND);
        assertThat(secondsLeftAt(135)).as("a long policy of the usual kind").isEqualTo(65);
    }
}
