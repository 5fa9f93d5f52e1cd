package io.groupmembership.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.cli.show.Json;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ControlCharactersTest {
    private static final String CONTROLS = "a\u009b2J\u007f";

    @ParameterizedTest
    @CsvSource({"200, members g -o json", "200, nodes -o json", "403, members g"})
    void thoseOfAnAnswerAreEscaped(int status, String line) {
        try (CannedServer node = CannedServer.json(status, "{\"status\":403,\"detail\":\"" + CONTROLS + "\"}")) {
            GmRun run = GmRun.of(node.url(), line.split(" "));

            assertThat(run.out() + run.err()).contains("2J").doesNotContain("\u009b", "\u007f");
            if (status == 200) {
                JsonNode printed = Json.read(run.out().getBytes(StandardCharsets.UTF_8), JsonNode.class);
                assertThat(printed.path("detail").asText()).isEqualTo(CONTROLS);
            }
        }
    }

    @Test
    void aValueComesBackUnchanged() {
        try (CannedServer node =
                new CannedServer(exchange -> CannedServer.send(exchange, 200, "application/octet-stream", CONTROLS))) {
            assertThat(GmRun.of(node.url(), "kv", "get", "k").out()).isEqualTo(CONTROLS);
        }
    }

    @ParameterizedTest
    @CsvSource({"policy g --interval", "backup", "members g --token-file", "members g --server-name", "members g -o"})
    void anArgumentWithOneIsRefusedAndNotEchoed(String line) {
        try (CannedServer node = CannedServer.problem(403, "denied")) {
            GmRun run = GmRun.of(node.url(), (line + " x\u001b[2J").split(" "));

            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).contains("[2J").doesNotContain("\u001b");
        }
    }

    @Test
    void aPathInAVariableIsRefusedToo() {
        assertThat(GmRun.of(Map.of("GM_CA", "ca.crt\r"), "", "groups").err())
                .startsWith("error: GM_CA: must not have a control character");
    }
}
