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
}
