package io.groupmembership.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.node.identity.InvalidSetupException;
import org.junit.jupiter.api.Test;

class CipherSuitesTest {
    private static final String OLDER_SUITE = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";

    @Test
    void noSuiteIsAddedToThoseThatTheUserAllows() {
        assertThat(CipherSuites.ofTls13(OLDER_SUITE, "TLS_AES_256_GCM_SHA384", "TLS_EMPTY_RENEGOTIATION_INFO_SCSV"))
                .containsExactly("TLS_AES_256_GCM_SHA384");
    }

    @Test
    void aSettingThatAllowsOnlyOlderSuitesIsRefused() {
        assertThatThrownBy(() -> CipherSuites.ofTls13(OLDER_SUITE))
                .isInstanceOf(InvalidSetupException.class)
                .hasMessageStartingWith("jdk.tls.server.cipherSuites");
    }

    @Test
    void aSuiteThatJavaIgnoresGetsAWarning() {
        assertThat(CipherSuites.warning("setting", "TLS_AES_256_GCM_SHA348").orElseThrow())
                .contains("names TLS_AES_256_GCM_SHA348", "restricts nothing");
        assertThat(CipherSuites.warning("setting", "TLS_AES_256_GCM_SHA384, CHACHA20")
                        .orElseThrow())
                .contains("names CHACHA20,")
                .doesNotContain("restricts nothing");
        assertThat(CipherSuites.warning("setting", "\"TLS_AES_256_GCM_SHA384, " + OLDER_SUITE + "\""))
                .isEmpty();
    }
}
