package io.groupmembership.cli.show;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InstantConverterTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-01-31T08:00:00.5+01:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource({
        "03:00, 2026-01-31T02:00:00Z",
        "3:00:07, 2026-01-31T02:00:07Z",
        "23:00, 2026-01-30T22:00:00Z",
        "2025-07-01 03:00, 2025-07-01T01:00:00Z",
        "2026-01-31T03:00:00Z, 2026-01-31T03:00:00Z",
        "2026-01-30T03:00:00.250-05:00, 2026-01-30T08:00:00.250Z"
    })
    void aTimeIsLocalAndInThePastUnlessItSaysOtherwise(String text, Instant meant) {
        assertThat(InstantConverter.parse(text, NOW)).isEqualTo(meant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3", "25:00", "yesterday", "2026-01-31", "-1h"})
    void anythingElseIsRefusedWithExamples(String text) {
        assertThatThrownBy(() -> InstantConverter.parse(text, NOW)).hasMessageContaining("such as 03:00");
    }
}
