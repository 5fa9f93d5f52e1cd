package io.groupmembership.sidecar.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.api.JoinResponse.Lease;
import io.groupmembership.sidecar.rules.Unreached.Heard;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class UnreachedTest {
    private final Unreached unreached = new Unreached(new Random(1));

    private Optional<Duration> after(Heard heard, int seconds) {
        return unreached.pauseAfter(heard, Duration.ofSeconds(seconds), new Lease(5_000, 3));
    }

    private static void assertAbout(Optional<Duration> pause, int seconds) {
        assertThat(pause.orElseThrow().toMillis()).isBetween(seconds * 750L, seconds * 1_000L);
    }

    @Test
    void thePauseDoublesUpToEightLeasesAndStartsOverAfterAConfirmation() {
        for (int seconds : new int[] {15, 30, 60, 120, 120}) {
            assertAbout(after(Heard.NEVER_CONFIRMED, 16), seconds);
        }
        assertThat(after(Heard.CONFIRMED, 16)).isEmpty();
        assertAbout(after(Heard.NEVER_CONFIRMED, 16), 15);
    }

    @Test
    void aLongLeaseKeepsAMemberOutForFiveMinutesAtMost() {
        assertAbout(unreached.pauseAfter(Heard.NEVER_CONFIRMED, Duration.ofMinutes(10), new Lease(60_000, 10)), 300);
    }

    @Test
    void anIncarnationThatEndsBeforeItsFirstIntervalIsNotJudged() {
        assertThat(after(Heard.NEVER_CONFIRMED, 4)).isEmpty();
    }

    @Test
    void anApplicationCountsAsUnreachedOnlyIfItCrashesSoonAfterItsJoin() {
        assertAbout(after(Heard.ONLY_OF_CRASH, 16), 15);
        assertThat(after(Heard.ONLY_OF_CRASH, 30)).isEmpty();
        assertThat(after(Heard.NOTHING, 16)).isEmpty();
    }
}
