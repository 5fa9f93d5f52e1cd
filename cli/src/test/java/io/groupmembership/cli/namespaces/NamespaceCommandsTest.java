package io.groupmembership.cli.namespaces;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamespaceCommandsTest {
    @Test
    void onlyTheGivenLimitsAreChanged() {
        try (CannedServer server = CannedServer.json(200, "{\"namespaces\":{\"shop\":{\"keyBytes\":1572864}}}")) {
            GmRun run = GmRun.of(server.url(), "limits", "shop", "--key-bytes", "1536Ki", "--members", "unset");

            assertThat(server.seen().getFirst().body())
                    .isEqualTo("{\"namespaces\":{\"shop\":{\"keyBytes\":1572864,\"members\":null}}}");
            assertThat(run.out()).containsPattern("shop +1.5Mi +- +- +- +-");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "limits --key-bytes 8MB, --key-bytes: must be a size",
        "limits --members 1Ki, --members: must be 0 to",
        "limits --groups -1, --groups",
        "limits Shop --groups 1, namespace 'Shop'",
        "namespaces --timeout 5s delete shop, put the options after delete"
    })
    void badInputIsNamedAndSendsNothing(String line, String error) {
        try (CannedServer server = CannedServer.json(200, "{}")) {
            GmRun run = GmRun.of(server.url(), line.split(" ", -1));

            assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).contains(error);
            assertThat(server.seen()).isEmpty();
        }
    }

    @Test
    void aDeletionDoesNotWaitForEver() {
        try (CannedServer server = CannedServer.json(202, "{\"used\":{\"members\":2}}")) {
            GmRun run = GmRun.of(server.url(), "namespaces", "delete", "shop", "--evict", "--wait", "1ms");

            assertThat(run.exitCode()).isEqualTo(ExitCode.CONFLICT);
            assertThat(run.err()).contains("shop still has 2 members");
        }
    }

    @Test
    void aNamespaceWithoutDataIsListedIfItHoldsStreams() {
        String stored = """
                {"namespaces":[{"namespace":"shop","used":{"members":2},"limits":{}}]}""";
        String streams = """
                {"nodeId":"node-1","percentUsed":9,"namespaces":[{"namespace":"leaky","streams":600},{"namespace":"","streams":1}]}""";
        try (CannedServer server = new CannedServer(exchange -> CannedServer.send(
                exchange,
                200,
                "application/json",
                exchange.getRequestURI().getPath().equals("/v1/streams") ? streams : stored))) {
            assertThat(GmRun.of(server.url(), "namespaces")
                            .out()
                            .replaceAll(" +", " ")
                            .lines())
                    .containsExactly(
                            "NAMESPACE KEY BYTES GROUPS MEMBERS SHARDS HEARTBEATS STREAMS",
                            "leaky 0 0 0 0 0 600",
                            "shop 0 0 2 0 0 0");
        }
    }
}
