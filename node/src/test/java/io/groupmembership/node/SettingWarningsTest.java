package io.groupmembership.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingWarningsTest {
    private static List<String> warnings(String name, String value) {
        SmallRyeConfig config = new SmallRyeConfigBuilder()
                .addDiscoveredConverters()
                .withMapping(NodeSettings.class)
                .withDefaultValue("gm.node-id", "node-1")
                .withDefaultValue("gm.data-dir", "data")
                .withDefaultValue(name, value)
                .build();
        return SettingWarnings.of(config.getConfigMapping(NodeSettings.class));
    }

    @ParameterizedTest
    @CsvSource({
        "gm.election-timeout, 500m, can be fenced",
        "gm.node-timeout, 15s, can be fenced",
        "gm.request-timeout, 61s, clients wait"
    })
    void aDoubtfulValueGetsAWarning(String name, String value, String words) {
        assertThat(warnings(name, value)).singleElement().asString().contains(name, words);
    }

    @ParameterizedTest
    @CsvSource({"gm.secrets-grace, 0", "gm.election-timeout, 2s", "gm.node-timeout, PT4S", "gm.request-timeout, 60s"})
    void aSoundValueGetsNone(String name, String value) {
        assertThat(warnings(name, value)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1", "gm.example.org:7700", "[::1]", "0.0.0.0", "gm-1 ", "a,b", ""})
    void aHostThatNobodyCanCallGetsAWarning(String host) {
        assertThat(SettingWarnings.ofHost(host)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1", "fe80::1%eth0", "GM_1", "demo-0.demo.shop.svc.cluster.local."})
    void namesAndAddressesGetNone(String host) {
        assertThat(SettingWarnings.ofHost(host)).isEmpty();
    }
}
