package io.groupmembership.sidecar.rules.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.sidecar.rules.settings.HealthCheckTiming;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthTrackerTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private record Timing(Duration interval, int failures, Duration start) implements HealthCheckTiming {}

    private final HealthTracker health = new HealthTracker(new Timing(SECOND, 3, Duration.ofSeconds(5)));
    private long nowNanos;

    /** One check a second: + passes, - fails. Returns the first letter of the state after each. */
    private String states(String results) {
        StringBuilder states = new StringBuilder();
        for (int i = 0; i < results.length(); i++) {
            HealthTracker.State state = results.charAt(i) == '+' ? health.onPass(nowNanos) : health.onFailure(nowNanos);
            states.append(state.name().charAt(0));
            nowNanos += SECOND.toNanos();
        }
        return states.toString();
    }

    @Test
    void failuresCountOnlyAfterTheTimeToStart() {
        assertThat(states("--------")).isEqualTo("SSSSSSSF");
    }

    @Test
    void theFirstPassEndsTheTimeToStart() {
        assertThat(states("-+---")).isEqualTo("SWWWF");
    }

    @Test
    void onlyFailuresInARowCount() {
        assertThat(states("+--+--+")).isEqualTo("WWWWWWW");
    }

    @Test
    void anApplicationThatComesAndGoesStaysOut() {
        assertThat(states("+---++-++-+++")).isEqualTo("WWWFFFFFFFFFW");
        assertThat(states("---+++---+++++")).isEqualTo("WWFFFFFFFFFFFW");
    }

    @Test
    void thePauseGrowsWithEachFailedRunUntilOneLasts() {
        List<Long> pauses = new ArrayList<>();
        for (int run = 0; run < 8; run++) {
            health.onStart(nowNanos);
            states("+".repeat(run == 7 ? 300 : 1) + "---");
            pauses.add(health.backoff().toSeconds());
        }
        assertThat(pauses).containsExactly(2L, 4L, 8L, 16L, 32L, 60L, 60L, 2L);
    }
}
