package io.groupmembership.operator.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.SmallRyeConfigBuilder;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.Test;

class BareDurationsTest {
    @Test
    void onlyANumberWithoutAUnitGetsAWarning() {
        Config config = new SmallRyeConfigBuilder()
                .withDefaultValue("gm.certificate-life", "90")
                .withDefaultValue("gm.certificate-trust-wait", "5m")
                .build();

        assertThat(BareDurations.warnings(config))
                .containsExactly("gm.certificate-life=90 has no unit, so it means 90 seconds: add s, m, h or d");
    }
}
