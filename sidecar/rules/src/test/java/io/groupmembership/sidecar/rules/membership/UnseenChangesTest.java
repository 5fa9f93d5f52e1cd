package io.groupmembership.sidecar.rules.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.sidecar.rules.membership.UnseenChanges.Ping;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnseenChangesTest {
    private static final long MINUTE = 60_000_000_000L;

    private final UnseenChanges changes = new UnseenChanges(new SplittableRandom(1));

    @BeforeEach
    void hearTwoMonitors() {
        assertThat(changes.onPing(new Ping(0, 1, 7, 100), false, 0)).isFalse();
        assertThat(changes.onPing(new Ping(1, 2, 7, 100), false, 0)).isFalse();
    }

    @Test
    void aChangeBetweenTwoPingsOfOneMonitorIsFetchedAtOnce() {
        assertThat(changes.onPing(new Ping(0, 1, 8, 101), true, 1)).isTrue();
    }

    @Test
    void aChangeBetweenTheAnswerToTheJoinAndTheFirstPingIsFetchedAtOnce() {
        assertThat(new UnseenChanges(new SplittableRandom(1)).onPing(new Ping(0, 1, 8, 101), true, 1))
                .isTrue();
    }

    @Test
    void aChangeThatTheStreamHasBroughtIsNotFetched() {
        assertThat(changes.onPing(new Ping(0, 1, 8, 101), false, 1)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"3, 8", "1, 7"})
    void thePositionOfANewOrRestartedMonitorIsFetchedWithinAnHour(int epoch, long view) {
        assertThat(changes.onPing(new Ping(0, epoch, view, 101), true, 0)).isFalse();
        assertThat(changes.onPing(new Ping(0, epoch, 9, 101), true, 9 * MINUTE)).isFalse();
        assertThat(changes.onPing(new Ping(0, epoch, 9, 101), true, 60 * MINUTE))
                .isTrue();
    }
}
