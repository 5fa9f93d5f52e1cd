package io.groupmembership.sidecar.rules.timing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StreamLagTest {
    private static final long SECOND = 1_000_000_000;

    private final StreamLag lag = new StreamLag(0);

    @BeforeEach
    void follow() {
        lag.reached(3);
        lag.leaseEndsAt(100 * SECOND, 0);
    }

    @Test
    void aQuietStreamIsKeptUntilTheLeaseHasRunOut() {
        lag.heardOf(3, 5 * SECOND, 10 * SECOND);

        assertThat(lag.leftNanos(10 * SECOND)).isEqualTo(91 * SECOND);
    }

    @Test
    void aStreamThatIsBehindGetsASecondOrAnIntervalFromTheFirstSign() {
        lag.heardOf(4, 5 * SECOND, 10 * SECOND);
        assertThat(lag.leftNanos(10 * SECOND)).isEqualTo(SECOND);

        lag.heardOf(5, SECOND / 10, 10 * SECOND + SECOND / 10);
        assertThat(lag.leftNanos(10 * SECOND + SECOND / 10)).isZero();
    }

    @Test
    void theMembersOwnStreamIsBehindOnlyIfItsStateHasChanged() {
        lag.reached(70);
        lag.heardOf(70, SECOND, 0);
        assertThat(lag.isBehind()).isFalse();

        lag.heardOf(71, 5 * SECOND, 10 * SECOND);
        assertThat(lag.leftNanos(10 * SECOND)).isEqualTo(SECOND);
        lag.reached(72);
        assertThat(lag.isBehind()).isFalse();
    }

    @Test
    void aFencedMemberStaysForAWhileWithANodeThatHasSentItsState() {
        lag.progressed(101 * SECOND);
        lag.reached(70);
        assertThat(lag.leftNanos(101 * SECOND)).isEqualTo(8 * SECOND);

        lag.progressed(106 * SECOND);
        lag.reached(70);
        assertThat(lag.leftNanos(106 * SECOND)).as("the node may be cut off").isEqualTo(3 * SECOND);

        lag.leaseEndsAt(110 * SECOND, 107 * SECOND);
        assertThat(lag.leftNanos(110 * SECOND)).isEqualTo(SECOND);
    }

    @Test
    void aLargeStateMayTakeItsTimeWhileBytesArrive() {
        lag.heardOf(4, 5 * SECOND, 10 * SECOND);
        lag.progressed(20 * SECOND);

        assertThat(lag.leftNanos(20 * SECOND)).isEqualTo(SECOND);
    }

    @Test
    void fruitlessReconnectsBackOffUpToEightSeconds() {
        lag.heardOf(5, 5 * SECOND, 0);
        for (long expected : new long[] {2, 4, 8, 8}) {
            lag.moved(10 * SECOND);
            assertThat(lag.leftNanos(10 * SECOND)).isEqualTo(expected * SECOND);
        }

        lag.reached(4);

        assertThat(lag.leftNanos(10 * SECOND)).isEqualTo(SECOND);
    }
}
