package io.groupmembership.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdleTimeoutHeaderTest {
    @ParameterizedTest
    @CsvSource({"8,8", ",45", "0,45", "-1,45", "soon,45", "46,45", "99999999999999999999,45"})
    void onlyAValidValueShortensTheTimeout(String value, int seconds) {
        assertThat(IdleTimeoutHeader.parseMillis(Optional.ofNullable(value), 45_000))
                .isEqualTo(1_000L * seconds);
    }
}
