package io.groupmembership.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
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
}
