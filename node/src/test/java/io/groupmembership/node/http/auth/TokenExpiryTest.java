package io.groupmembership.node.http.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokenExpiryTest {
    private static final Instant NOW = Instant.ofEpochSecond(100);

    @ParameterizedTest
    @CsvSource({"{\"exp\":100}, true", "{\"exp\":101}, false", "{}, false", "{\"exp\":\"x\"}, false", "{, false"})
    void aTokenHasExpiredOnlyIfItsClaimsSaySo(String claims, boolean expected) {
        String token = "x." + Base64.getUrlEncoder().encodeToString(claims.getBytes(StandardCharsets.UTF_8)) + ".x";

        assertThat(TokenExpiry.hasExpired(token, NOW)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "a.!.c", "a..c"})
    void otherTokensNeverExpire(String token) {
        assertThat(TokenExpiry.hasExpired(token, NOW)).isFalse();
    }
}
