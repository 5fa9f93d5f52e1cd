package io.groupmembership.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VariablesTest {
    @Test
    void anUnknownVariableIsNamedWithTheNearestKnownOne() {
        assertThat(Variables.unknown(Set.of("GM_ACCES", "GM_ACCESS", "GM_SERVER", "PATH"), Variables.OF_NODES))
                .containsExactly(
                        "the variable GM_ACCES is unknown, and has no effect; the nearest known one is GM_ACCESS");
    }

    @Test
    void theVariablesOfAServiceAreNoMistake() {
        Set<String> set =
                Set.of("GM_X_SERVICE_HOST", "GM_X_SERVICE_PORT_HTTP", "GM_X_PORT", "GM_X_PORT_80_TCP", "GM_PORT");

        assertThat(Variables.unknown(set, Variables.OF_NODES))
                .singleElement()
                .asString()
                .contains("GM_PORT is");
    }

    @Test
    void everyVariableThatAProgramReadsIsKnown() throws IOException {
        Set<String> read = new HashSet<>();
        for (String module : List.of("cli", "sidecar", "libs/client", "node")) {
            try (Stream<Path> files = Files.walk(Path.of("../..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String source = Files.readString(file);
                    find("\"(GM_[A-Z0-9_]*[A-Z0-9])\"", source).forEach(read::add);
                    if (file.endsWith("Flags.java")) {
                        find("(GM_[A-Z0-9_]*[A-Z0-9])", source).forEach(read::add);
                    }
                    if (file.endsWith("NodeSettings.java")) {
                        find("(\\w+)\\(\\);", source)
                                .map(name ->
                                        "GM_" + name.replaceAll("[A-Z]", "_$0").toUpperCase(Locale.ROOT))
                                .forEach(read::add);
                    }
                }
            }
        }

        assertThat(read).contains("GM_POLICY_FILE", "GM_WHILE_LEADER");
        assertThat(Variables.unknown(read, Variables.OF_NODES)).isEmpty();
    }

    private static Stream<String> find(String pattern, String source) {
        return Pattern.compile(pattern).matcher(source).results().map(found -> found.group(1));
    }
}
