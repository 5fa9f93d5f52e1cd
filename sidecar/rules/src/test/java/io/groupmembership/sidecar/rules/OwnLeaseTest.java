package io.groupmembership.sidecar.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.lease.StopTime;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class OwnLeaseTest {
    private static final long SECOND = 1_000_000_000;

    private final Agenda agenda = new Agenda();
    private final OwnLease lease = new OwnLease();

    private long secondsLeftAt(long second) {
        agenda.begin(second * SECOND);
        lease.renew(agenda, 0);
        return Objects.requireNonNull(lease.endsNanos()) / SECOND - second;
    }

    @Test
    void aLongerStopTimeWaitsForTheLongerLease() {
        StopTime shrunk = StopTime.of(2 * SECOND, SECOND, 3 * SECOND);
        StopTime whole = StopTime.of(2 * SECOND, SECOND, 5 * SECOND);
        lease.granted(2 * SECOND);
        secondsLeftAt(0);
        assertThat(lease.limit(shrunk)).isEqualTo(shrunk);
        assertThat(lease.limit(whole).nanos()).isEqualTo(shrunk.nanos());

        lease.granted(5 * SECOND);
        secondsLeftAt(1);

        assertThat(lease.limit(whole)).isEqualTo(whole);
    }

    @Test
    void theRestOfALongLeaseIsNotPromisedWhenTheGroupStopsOutlasting() {
        lease.listed(true, false);
        lease.granted(140 * SECOND);
        assertThat(secondsLeftAt(0)).isEqualTo(12);

        lease.listed(false, false);

        assertThat(secondsLeftAt(5)).isEqualTo(12);
        assertThat(secondsLeftAt(130)).isEqualTo(10);
        lease.granted(200 * SECOND);
        assertThat(secondsLeftAt(135)).as("a long policy of the usual kind").isEqualTo(65);
    }
}
