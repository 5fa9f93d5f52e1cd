package io.groupmembership.client.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.client.MembershipClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** No test here calls a server. */
class SettingsTest {
    static class Empty {}

    private static ConfigurableApplicationContext spring(String property) {
        return Applications.start(Empty.class, "groupmembership.leadership.enabled=false", property);
    }

    @Test
    void serversMayHaveEveryFormThatTheBuilderAccepts() {
        try (var spring = spring("groupmembership.servers=127.0.0.1:7701, [::1]:7702 http://localhost:7703/gm,")) {
            assertThat(spring.getBean(GroupDiscoveryProperties.class).servers())
                    .map(URI::toString)
                    .containsExactly("http://127.0.0.1:7701", "http://[::1]:7702", "http://localhost:7703/gm");
        }
        try (var spring = spring("groupmembership.servers[0]=127.0.0.1:7701")) {
            assertThat(spring.getBean(MembershipClient.class).toString()).endsWith("[http://127.0.0.1:7701]");
        }
    }

    @Test
    void withATokenHostAndPortMeanTls(@TempDir Path directory) throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "secret");
        try (var spring = Applications.start(
                Empty.class,
                "groupmembership.leadership.enabled=false",
                "groupmembership.servers=127.0.0.1:7",
                "groupmembership.token-file=file:" + token)) {
            assertThat(spring.getBean(MembershipClient.class).toString()).endsWith("[https://127.0.0.1:7]");
        }
    }

    @Test
    void anEmptyPropertyIsUnset() {
        try (var spring = Applications.start(
                Empty.class,
                "groupmembership.leadership.enabled=false",
                "groupmembership.agent=127.0.0.1:7",
                "groupmembership.servers=",
                "groupmembership.ca=",
                "groupmembership.token-file=")) {
            assertThat(spring.getBean(MembershipClient.class))
                    .hasToString("the agent's namespace at [http://127.0.0.1:7]");
        }
    }

    @Test
    void anInvalidPropertyIsNamed() {
        assertThatThrownBy(() -> Applications.start(
                        Empty.class, "groupmembership.agent=127.0.0.1:7", "groupmembership.leadership.runner-wait=-1s"))
                .hasRootCauseMessage("groupmembership.leadership.runner-wait: must not be negative");
        assertThatThrownBy(() -> spring("groupmembership.servers=gm-1"))
                .hasStackTraceContaining(
                        "servers: must be http://host:port, https://host:port or host:port, not 'gm-1'");
    }
}
