package io.groupmembership.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.node.identity.InvalidSetupException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlainTextGuardTest {
    @ParameterizedTest
    @CsvSource({
        "true,  false, false, ALLOW",
        "true,  false, true,  ALLOW",
        "false, true,  false, ALLOW",
        "false, true,  true,  ALLOW",
        "false, false, false, REFUSE",
        "false, false, true,  WARN"
    })
    void plainTextIsAllowedOnlyOnLoopbackUnlessInsecureIsSet(
            boolean tls, boolean loopback, boolean insecure, PlainTextGuard.Decision decision) {
        assertThat(PlainTextGuard.decide(tls, loopback, insecure)).isEqualTo(decision);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.9.9.9", "::1", "localhost"})
    void onLoopbackANodeStartsAsItIs(String bind) {
        assertThatCode(() -> PlainTextGuard.check(false, bind, false)).doesNotThrowAnyException();
        assertThat(PlainTextGuard.warning(false, bind, true)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "10.0.0.1"})
    void elsewhereItSaysWhichSettingToSet(String bind) {
        assertThatThrownBy(() -> PlainTextGuard.check(false, bind, false))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageContainingAll(bind, "gm.tls-dir", "gm.bind=127.0.0.1", "gm.insecure=true");
        assertThatCode(() -> PlainTextGuard.check(true, bind, false)).doesNotThrowAnyException();
    }

    @Test
    void insecurePlainTextGivesAWarning() {
        assertThat(PlainTextGuard.warning(false, "0.0.0.0", true))
                .hasValueSatisfying(warning -> assertThat(warning).contains("gm.insecure", "0.0.0.0", "plain text"));
        assertThat(PlainTextGuard.warning(true, "0.0.0.0", true)).isEmpty();
    }
}
