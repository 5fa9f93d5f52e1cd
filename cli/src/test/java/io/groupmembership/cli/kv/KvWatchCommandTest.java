package io.groupmembership.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import org.junit.jupiter.api.Test;

final class KvWatchCommandTest {
    private static final String RESET = "event: reset\nid:\ndata: {}\n\n";
    private static final String SYNCED = "event: synced\nid: 9\ndata: {}\n\n";

    private static String put(String key, long version) {
        return "event: put\ndata: {\"key\":\"" + key + "\",\"version\":" + version
                + ",\"bytes\":2,\"value\":\"v\\n\"}\n\n";
    }

    private static CannedServer streaming(String events) {
        return new CannedServer(exchange -> CannedServer.send(exchange, 200, "text/event-stream", events));
    }

    @Test
    void afterAResetOnlyTheDifferenceIsPrinted() {
        try (CannedServer server = streaming(RESET
                + put("changed", 1)
                + put("gone", 2)
                + put("same", 3)
                + SYNCED
                + RESET
                + put("changed", 4)
                + put("same", 3)
                + SYNCED)) {
            GmRun run = GmRun.of(server.url(), "kv", "watch", "--prefix", "--events", "5", "-o", "json");

            assertThat(run.out().lines().skip(3))
                    .containsExactly(
                            "{\"event\":\"put\",\"key\":\"changed\",\"version\":4,\"value\":\"v\\n\"}",
                            "{\"event\":\"delete\",\"key\":\"gone\"}");
            assertThat(run.err()).contains("no longer has all changes");
        }
    }

    @Test
    void anOlderNodeIsSkippedOrNamed() {
        try (CannedServer old = new CannedServer(
                        exchange -> CannedServer.send(exchange, 200, "application/octet-stream", put("a", 666)));
                CannedServer current = streaming(RESET + put("a", 1) + SYNCED)) {
            GmRun alone = GmRun.of(old.url(), "kv", "watch", "a", "--events", "1");
            GmRun mixed = GmRun.of(old.url() + "," + current.url(), "kv", "watch", "a", "--events", "1");

            assertThat(alone.exitCode()).isEqualTo(ExitCode.ERROR);
            assertThat(alone.err()).contains("too old for gm kv watch");
            assertThat(mixed.out()).endsWith("put      a   version 1   v\\n\n");
        }
    }

    @Test
    void aListWithoutTheValuesComesFromAnOlderNode() {
        try (CannedServer old = CannedServer.json(
                200,
                "{\"namespace\":\"default\",\"keys\":[{\"key\":\"a\",\"version\":7,\"bytes\":3}],\"more\":false}")) {
            assertThat(GmRun.of(old.url(), "kv", "list", "--values").err()).contains("too old for --values");
        }
    }
}
