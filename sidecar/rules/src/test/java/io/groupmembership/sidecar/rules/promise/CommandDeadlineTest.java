package io.groupmembership.sidecar.rules.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.lease.StopTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandDeadlineTest {
    private static final long MILLI = 1_000_000;
    private static final StopTime USUAL = StopTime.of(2_000 * MILLI, 5_000 * MILLI, 15_000 * MILLI);

    private final CommandDeadline deadline = new CommandDeadline(12_500 * MILLI, USUAL);

    @ParameterizedTest
    @CsvSource({
        "2000, 5000, 3, SAFE, 2000",
        "3450, 5000, 3, SAFE, 3450",
        "3451, 5000, 3, TIGHT, 3451",
        "7249, 5000, 3, TIGHT, 7249",
        "7250, 5000, 3, SHRUNK, 3625",
        "2000, 1000, 3, SHRUNK, 625",
        "2000, 100, 4, SHRUNK, 97",
        "2000, 5000, 1, SHRUNK, 0"
    })
    void theStopTimeFitsThePolicy(long requested, long interval, int misses, StopTime.Fit fit, long millis) {
        StopTime time = StopTime.of(requested * MILLI, interval * MILLI, interval * misses * MILLI);

        assertThat(time.fit()).isEqualTo(fit);
        assertThat(time.nanos() / MILLI).isEqualTo(millis);
    }

    @Test
    void aPromiseMovesTheDeadlineOnlyUntilSigtermIsDue() {
        deadline.extend(17_500 * MILLI, USUAL, 10_249 * MILLI);
        deadline.extend(22_500 * MILLI, USUAL, 15_250 * MILLI);

        assertThat(deadline.terminateAtNanos()).isEqualTo(15_250 * MILLI);
        assertThat(deadline.killAtNanos()).isEqualTo(17_250 * MILLI);
    }

    @Test
    void anEarlyStopHasTheWholeStopTime() {
        deadline.stop(1_000 * MILLI);
        deadline.stop(2_000 * MILLI);

        assertThat(deadline.killAtNanos()).isEqualTo(3_000 * MILLI);
    }

    @Test
    void aLateStopDoesNotPostponeTheKill() {
        deadline.stop(12_000 * MILLI);

        assertThat(deadline.killAtNanos()).isEqualTo(12_250 * MILLI);
    }
}
