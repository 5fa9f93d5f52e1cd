package io.groupmembership.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.GmRun;
import io.groupmembership.cli.TwoAddressResolver;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class SilentStreamTest {
    /** This is less than the timeout for older nodes, which must not make the test pass. */
    private static final int TIMEOUT_MILLIS = 30_000;

    @Test
    void aWatchLeavesASilentNodeAndPassesOverAFrozenAddress() throws Exception {
        try (ServerSocket lost = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                CannedServer healthy = new CannedServer(
                        exchange -> CannedServer.send(exchange, 200, "text/event-stream", "id: 2\ndata: b\n\n"));
                ServerSocket frozen =
                        new ServerSocket(URI.create(healthy.url()).getPort(), 50, TwoAddressResolver.FIRST)) {
            String servers =
                    "127.0.0.1:" + lost.getLocalPort() + "," + TwoAddressResolver.NAME + ":" + frozen.getLocalPort();
            FutureTask<GmRun> run = new FutureTask<>(() -> GmRun.of(servers, "watch", "--events", "2", "-o", "json"));
            Thread.ofPlatform().daemon().start(run);

            lost.setSoTimeout(TIMEOUT_MILLIS);
            try (Socket stream = lost.accept()) {
                stream.setSoTimeout(TIMEOUT_MILLIS);
                stream.getOutputStream()
                        .write(("HTTP/1.1 200 OK\r\nGm-Idle-Timeout: 1\r\nTransfer-Encoding: chunked\r\n\r\n"
                                        + "f\r\nid: 1\ndata: a\n\n\r\n")
                                .getBytes(StandardCharsets.UTF_8));
                assertThat(stream.getInputStream().readAllBytes())
                        .as("all that gm sends before it disconnects")
                        .isNotEmpty();
            }

            assertThat(run.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).out()).isEqualTo("a\nb\n");
            assertThat(healthy.seen())
                    .extracting(CannedServer.Seen::lastEventId)
                    .containsOnly("1");
        }
    }
}
