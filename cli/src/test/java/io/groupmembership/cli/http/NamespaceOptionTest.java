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
        "staging, kv put k v, /namespaces/staging/",
        "staging, members g, /namespaces/staging/",
        "staging, groups delete g, /namespaces/staging/",
        "staging, watch g, /namespaces/staging/",
        "staging, kv put k v -n default, /namespaces/default/",
        "NOT-VALID, groups -A, /v1/groups",
        "NOT-VALID, nodes, /v1/nodes",
        "'', kv put k v, /namespaces/default/"
    })
    void gmFollowsTheNamespaceOfItsEnvironment(String variable, String command, String path) {
        try (CannedServer server = CannedServer.problem(403, "denied")) {
            GmRun run = GmRun.of(Map.of("GM_SERVER", server.url(), "GM_NAMESPACE", variable), "", command.split(" "));

            assertThat(run.err()).contains("denied").hasLineCount(1);
            assertThat(server.seen().getFirst().uri()).contains(path);
        }
    }

    @ParameterizedTest
    @CsvSource({"kv put k v", "groups", "dns"})
    void anInvalidNamespaceIsToldByTheNameOfItsVariable(String command) {
        GmRun run = GmRun.of(Map.of("GM_NAMESPACE", "staging\r"), "", command.split(" "));

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).startsWith("error: GM_NAMESPACE 'staging?' must be");
    }
}
