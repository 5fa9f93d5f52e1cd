package io.groupmembership.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.cli.GmRun;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class EventStreamFollowerTest {
    @Test
    void aBrokenStreamGoesOnAtTheNextServerAfterTheLastEvent() {
        String change = "{\"namespace\":\"default\",\"group\":\"g\",\"view\":4,\"leader\":\"a\",\"joined\":[],"
                + "\"left\":[{\"memberId\":\"b\",\"incarnation\":9,\"reason\":\"crashed\"}]}";
        String view = "{\"namespace\":\"default\",\"group\":\"g\",\"view\":3,\"leader\":\"a\",\"members\":[]}";
        try (CannedServer first = streaming("id: 3\nevent: snapshot\ndata: " + view + "\n\n");
                CannedServer second = streaming("id: 4\nevent: view\ndata: " + change + "\n\n")) {
            // When
            GmRun run = GmRun.of(first.url() + "," + second.url(), "watch", "g", "--events", "2");

            // Then
            assertThat(run.exitCode()).isEqualTo(ExitCode.OK);
            assertThat(run.out().lines().map(line -> line.replaceAll(" +", " ").substring(13)))
                    .containsExactly("default/g view 3 0 members leader a", "default/g view 4 -b(9, crashed) leader a");
            assertThat(first.seen().getFirst().lastEventId()).isEmpty();
            assertThat(first.seen().getFirst().uri()).isEqualTo("/v1/namespaces/default/groups/g?watch=true");
            assertThat(second.seen().getFirst().lastEventId()).isEqualTo("3");
        }
    }

    @Test
    void afterAResetTheStreamStartsAnew() {
        try (CannedServer server = new CannedServer(exchange -> CannedServer.send(
                exchange,
                200,
                "text/event-stream",
                exchange.getRequestHeaders().containsKey("Last-Event-ID")
                        ? "id: 9\nevent: reset\ndata: {}\n\n"
                        : "id: 10\nevent: other\ndata: x\n\n"))) {
            GmRun run = GmRun.of(server.url(), "watch", "--from", "2", "--events", "2", "-o", "json");
            assertThat(run.out()).isEqualTo("{}\nx\n");
            assertThat(server.seen()).extracting(CannedServer.Seen::lastEventId).containsExactly("2", "");
            assertThat(server.seen().getFirst().uri()).isEqualTo("/v1/watch");
        }
    }

    @Test
    void aRefusedStreamIsARefusal() {
        try (CannedServer server = CannedServer.problem(404, "no such group")) {
            GmRun run = GmRun.of(server.url(), "watch", "g");
            assertThat(run.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
        }
    }

    @Test
    void aWatchSaysOnceWhyItHasToWait() {
        AtomicInteger requests = new AtomicInteger();
        try (CannedServer server = new CannedServer(exchange -> {
            if (requests.incrementAndGet() <= 2) {
                CannedServer.send(exchange, 503, "application/problem+json", "{\"detail\":\"no majority\"}");
            } else {
                CannedServer.send(exchange, 200, "text/event-stream", "id: 1\nevent: other\ndata: x\n\n");
            }
        })) {
            GmRun run = GmRun.of(server.url(), "watch", "--events", "1", "-o", "json");

            assertThat(run.out()).isEqualTo("x\n");
            assertThat(run.err()).containsOnlyOnce("no majority").contains("trying again");
        }
    }

    private static CannedServer streaming(String events) {
        return new CannedServer(exchange -> CannedServer.send(exchange, 200, "text/event-stream", events));
    }
}
