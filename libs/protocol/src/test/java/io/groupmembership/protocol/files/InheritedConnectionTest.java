package io.groupmembership.protocol.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.ServerUrls;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InheritedConnectionTest {

    /** The environment of a command whose agent has overridden its variables with options. */
    private static Map<String, String> ofCommand() {
        Map<String, String> environment =
                new HashMap<>(Map.of("GM_SERVER", "http://profile:1", "GM_TOKEN_FILE", "other"));
        environment.putAll(InheritedConnection.variables(
                environment,
                ServerUrls.parse("http://agent:1", false).urls(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(Path.of("/token"))));
        return environment;
    }

    @Test
    void variablesThatTheAgentHasOverriddenDoNotCount() {
        assertThat(InheritedConnection.inherit(ofCommand(), false))
                .containsEntry("GM_SERVER", "http://agent:1")
                .containsEntry("GM_TOKEN_FILE", "/token");
    }

    @Test
    void aSettingOfTheCommandDoesNotBringThemBack() {
        Map<String, String> environment = ofCommand();
        environment.put("GM_SERVER_NAME", "own");

        assertThat(InheritedConnection.inherit(environment, false))
                .containsEntry("GM_SERVER", "http://agent:1")
                .containsEntry("GM_SERVER_NAME", "own");
    }

    @Test
    void aServerThatTheCommandSetsGetsNothingOfTheAgent() {
        Map<String, String> environment = ofCommand();
        environment.put("GM_SERVER", "http://own:1");

        assertThat(InheritedConnection.inherit(environment, false)).isEqualTo(environment);
    }
}
