package io.groupmembership.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ClockOffsetTest {
    private static final long SECOND = 1_000_000_000;
    private static final long LEASE = 12 * SECOND;

    @Test
    void noLeaseOutlastsItsGrantWithAnyOffsetAndDelay() {
        SplittableRandom random = new SplittableRandom(1);
        for (int stream = 0; stream < 1_000; stream++) {
            ClockOffset offset = new ClockOffset();
            long agentAhead = random.nextLong(-1_000_000 * SECOND, 1_000_000 * SECOND);
            long written = 0;
            for (int event = 0; event < 10; event++) {
                written += random.nextLong(5 * SECOND);
                long read = written + random.nextLong(60 * SECOND);
                assertThat(offset.leaseEnd(0, read, written + agentAhead + LEASE, LEASE))
                        .isLessThanOrEqualTo(written + LEASE);
            }
        }
    }

    @Test
    void oneQuickAnswerMakesLaterEventsPrecise() {
        ClockOffset offset = new ClockOffset();
        long ahead = 1_000 * SECOND;
        offset.leaseEnd(0, 5 * SECOND, ahead + 5 * SECOND + LEASE, LEASE);
        assertThat(offset.isPrecise()).isFalse();

        offset.leaseEnd(6 * SECOND, 6 * SECOND, ahead + 6 * SECOND + LEASE, LEASE);
        assertThat(offset.leaseEnd(6 * SECOND, 60 * SECOND, ahead + 60 * SECOND + LEASE, LEASE))
                .isBetween(60 * SECOND + LEASE - SECOND / 100, 60 * SECOND + LEASE);
        assertThat(offset.isPrecise()).isTrue();
    }
}
