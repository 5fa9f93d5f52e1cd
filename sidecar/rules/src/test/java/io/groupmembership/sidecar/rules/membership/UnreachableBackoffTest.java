package io.groupmembership.sidecar.rules.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.JoinResponse.Lease;
import io.groupmembership.sidecar.rules.membership.UnreachableBackoff.HeartbeatOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class UnreachableBackoffTest {
    private final UnreachableBackoff unreached = new UnreachableBackoff(new Random(1));

    private Optional<Duration> after(HeartbeatOutcome heard, int seconds) {
        return unreached.delayAfter(heard, Duration.ofSeconds(seconds), new Lease(5_000, 3, null));
    }

    private static void assertAbout(Optional<Duration> pause, int seconds) {
        assertThat(pause.orElseThrow().toMillis()).isBetween(seconds * 750L, seconds * 1_000L);
    }

    @Test
    void thePauseDoublesUpToEightLeasesAndStartsOverAfterAConfirmation() {
        for (int seconds : new int[] {15, 30, 60, 120, 120}) {
            assertAbout(after(HeartbeatOutcome.NEVER_CONFIRMED, 16), seconds);
        }
        assertThat(after(HeartbeatOutcome.CONFIRMED, 16)).isEmpty();
        assertAbout(after(HeartbeatOutcome.NEVER_CONFIRMED, 16), 15);
    }

    @Test
    void aLongLeaseKeepsAMemberOutForFiveMinutesAtMost() {
        assertAbout(
                unreached.delayAfter(
                        HeartbeatOutcome.NEVER_CONFIRMED, Duration.ofMinutes(10), new Lease(60_000, 10, null)),
                300);
    }

    @Test
    void anIncarnationThatEndsBeforeItsFirstIntervalIsNotJudged() {
        assertThat(after(HeartbeatOutcome.NEVER_CONFIRMED, 4)).isEmpty();
    }

    @Test
    void anApplicationCountsAsUnreachedOnlyIfItCrashesSoonAfterItsJoin() {
        assertAbout(after(HeartbeatOutcome.REMOVED_AS_CRASHED, 16), 15);
        assertThat(after(HeartbeatOutcome.REMOVED_AS_CRASHED, 30)).isEmpty();
        assertThat(after(HeartbeatOutcome.UNKNOWN, 16)).isEmpty();
    }
}
