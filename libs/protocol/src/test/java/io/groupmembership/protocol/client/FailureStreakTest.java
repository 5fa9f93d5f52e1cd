package io.groupmembership.protocol.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailureStreakTest {
    @Test
    void workThatKeepsFailingMovesMoreRarelyButEveryNineMinutes() {
        assertThat(Stream.iterate(FailureStreak.NONE, streak -> streak.plusOne(0, 0))
                        .limit(100)
                        .filter(FailureStreak::shouldMove)
                        .map(FailureStreak::count))
                .containsExactly(3, 6, 12, 24, 42, 60, 78, 96);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 60, 239, 269, 299})
    void workThatFailsForDaysMovesAtLeastEveryFifteenMinutes(int attemptSeconds) {
        long attempt = Duration.ofSeconds(attemptSeconds).toNanos();
        FailureStreak streak = FailureStreak.NONE;
        long moved = 0;
        for (long now = attempt;
                now < Duration.ofDays(3).toNanos();
                now += streak.backoff().toNanos() + attempt) {
            streak = streak.afterAttempt(attempt).plusOne(attempt, now);
            assertThat(Duration.ofNanos(now - moved)).isLessThan(Duration.ofMinutes(15));
            moved = streak.shouldMove() ? now : moved;
        }
    }

    @Test
    void workThatFailsOnceAfterAnHourDoesNotMove() {
        long hour = Duration.ofHours(1).toNanos();

        assertThat(FailureStreak.NONE.plusOne(hour, hour).shouldMove()).isFalse();
    }

    @Test
    void aStreakOutlastsTheTurnsOfOtherMembersButNotALongAttempt() {
        FailureStreak streak = new FailureStreak(3, 0, 0, true);

        assertThat(streak.plusOne(0, Duration.ofMinutes(9).toNanos()).count()).isEqualTo(4);
        assertThat(streak.plusOne(0, Duration.ofMinutes(10).toNanos()).count()).isEqualTo(1);
        assertThat(streak.afterAttempt(Duration.ofMinutes(4).toNanos())).isEqualTo(streak);
        assertThat(streak.afterAttempt(Duration.ofMinutes(5).toNanos()).count()).isZero();
    }

    @Test
    void workNoLongerCountsAsFailingOnceAnAttemptHasLastedThirtySeconds() {
        FailureStreak streak = new FailureStreak(3, 0, 0, true);

        assertThat(streak.isPersistent(Duration.ofSeconds(33).toNanos())).isTrue();
        assertThat(streak.isPersistent(Duration.ofSeconds(34).toNanos())).isFalse();
    }
}
