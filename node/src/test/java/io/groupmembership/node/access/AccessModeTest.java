package io.groupmembership.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.node.NodeSettings;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessModeTest {

    @ParameterizedTest
    @CsvSource({
        ",,, OPEN",
        "tls,,, CERTIFICATE",
        ", policy.yaml,, POLICY",
        "tls, policy.yaml,, POLICY",
        "tls,, open, OPEN",
        "tls, policy.yaml, kubernetes, KUBERNETES"
    })
    void theStrictestModeThatTheSettingsAllowIsTheDefault(
            @Nullable String tls, @Nullable String policy, @Nullable String access, AccessMode expected) {
        NodeSettings settings = new SmallRyeConfigBuilder()
                .addDiscoveredConverters()
                .withMapping(NodeSettings.class)
                .withDefaultValue("gm.node-id", "node-1")
                .withDefaultValue("gm.data-dir", "data")
                .withDefaultValue("gm.tls-dir", Objects.toString(tls, ""))
                .withDefaultValue("gm.policy-file", Objects.toString(policy, ""))
                .withDefaultValue("gm.access", Objects.toString(access, ""))
                .build()
                .getConfigMapping(NodeSettings.class);

        assertThat(AccessMode.of(settings)).isEqualTo(expected);
    }
}
