package io.groupmembership.operator.settings;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.smallrye.config.SmallRyeConfigBuilder;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.Test;

class BareDurationsTest {
    @Test
    void onlyANumberWithoutAUnitIsRefused() {
        Config config = new SmallRyeConfigBuilder()
                .withDefaultValue("gm.certificate-life", "90d")
                .withDefaultValue("gm.certificate-trust-wait", "5")
                .build();

        assertThatThrownBy(() -> BareDurations.refuse(config))
                .hasMessage("gm.certificate-trust-wait=5 has no unit: add s, m, h or d");
    }
}
