package io.groupmembership.operator.event;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class EventDeduplicatorTest {
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final EventDeduplicator said = new EventDeduplicator(() -> now);

    @Test
    void theSameEventIsNotRepeatedForHalfAnHour() {
        assertThat(said.recordIfNew("a", "quorum lost")).isTrue();
        now = now.plus(Duration.ofMinutes(29));
        assertThat(said.recordIfNew("a", "quorum lost")).isFalse();
        now = now.plus(Duration.ofMinutes(1));
        assertThat(said.recordIfNew("a", "quorum lost")).isTrue();
        now = now.plus(Duration.ofMinutes(29));
        assertThat(said.recordIfNew("a", "quorum lost")).isFalse();
    }

    @Test
    void aDifferentEventIsSentAtOnce() {
        assertThat(said.recordIfNew("a", "quorum lost")).isTrue();
        assertThat(said.recordIfNew("b", "quorum lost")).isTrue();
        assertThat(said.recordIfNew("a", "node admitted")).isTrue();
        assertThat(said.recordIfNew("a", "quorum lost")).isTrue();
    }
}
