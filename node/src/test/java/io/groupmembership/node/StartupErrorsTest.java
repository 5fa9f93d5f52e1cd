package io.groupmembership.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.groupmembership.node.identity.InvalidSetupException;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartupErrorsTest {
    /** What starting with one setting like this comes to. */
    private static void start(String name, String value) {
        SettingsCheck.checkText(asked -> Optional.of(value).filter(_ -> asked.equals(name)));
        NodeSettings settings = new SmallRyeConfigBuilder()
                .addDiscoveredConverters()
                .withMapping(NodeSettings.class)
                .withDefaultValue("gm.node-id", "node-1")
                .withDefaultValue("gm.data-dir", "data")
                .withDefaultValue(name, value)
                .build()
                .getConfigMapping(NodeSettings.class);
        SettingsCheck.check(settings);
        new NodeBeans().timing(settings);
    }

    @ParameterizedTest
    @CsvSource({
        "gm.tick, soon",
        "gm.tick, 3s",
        "gm.tick, 1",
        "gm.election-timeout, 1000",
        "gm.node-timeout, 2",
        "gm.request-timeout, 5",
        "gm.secrets-grace, 300",
        "gm.data-dir, 'data\r'",
        "gm.host, 'gm\u001b1'",
        "gm.node-timeout, 10ms",
        "gm.request-timeout, 0s",
        "gm.election-timeout, -1s",
        "gm.secrets-grace, -1s",
        "gm.queue-capacity, 0",
        "gm.queue-capacity, many",
        "gm.snapshot-entries, -5",
        "gm.max-format-level, 0",
        "gm.max-format-level, 22",
        "gm.max-format-level, latest",
        "gm.max-watchers, 0"
    })
    void aWrongSettingIsNamedOnOneLine(String name, String value) {
        Throwable failure = catchThrowable(() -> start(name, value));

        assertThat(StartupErrors.configurationError(new IllegalStateException("the framework's words", failure)))
                .hasValueSatisfying(line -> assertThat(line).contains(name).doesNotContain("\n", "SRCFG"));
    }

    @Test
    void theDefaultsAreValidAndOtherFailuresAreNotBlamedOnSettings() {
        start("gm.tick", "500ms");

        assertThat(StartupErrors.configurationError(new IllegalStateException("a bug")))
                .isEmpty();
        assertThat(StartupErrors.configurationError(new InvalidSetupException("first\n  second")))
                .hasValue("first second");
    }
}
