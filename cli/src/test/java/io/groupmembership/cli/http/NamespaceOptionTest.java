package io.groupmembership.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.GmRun;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NamespaceOptionTest {
    @ParameterizedTest
    @CsvSource({
        "staging, kv put k v, true",
        "staging, members g, true",
        "staging, groups, true",
        "staging, groups delete g, true",
        "staging, kv put k v -n default, false",
        "staging, kv put k v -n staging, false",
        "staging, groups -A, false",
        "staging, nodes, false",
        "default, kv put k v, false",
        "'', kv put k v, false"
    })
    void gmWarnsIfItIgnoresTheNamespaceOfItsEnvironment(String variable, String command, boolean warns) {
        try (CannedServer server = CannedServer.problem(403, "denied")) {
            GmRun run = GmRun.of(Map.of("GM_SERVER", server.url(), "GM_NAMESPACE", variable), "", command.split(" "));

            assertThat(run.err()).contains("denied");
            assertThat(run.err().startsWith("warning: gm uses the namespace default, although GM_NAMESPACE is staging"))
                    .isEqualTo(warns);
            assertThat(server.seen().toString().contains("staging")).isEqualTo(command.endsWith("staging"));
        }
    }
}
