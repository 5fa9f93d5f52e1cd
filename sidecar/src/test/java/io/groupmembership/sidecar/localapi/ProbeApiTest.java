package io.groupmembership.sidecar.localapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.sidecar.cluster.HttpCall;
import io.groupmembership.sidecar.cluster.NodeRequest;
import io.groupmembership.sidecar.member.StatusBoard;
import io.groupmembership.sidecar.member.StatusBoardAccess;
import io.groupmembership.sidecar.member.TestSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ProbeApiTest {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    @Test
    void itServesOnlyLivenessAndReadiness() throws IOException {
        StatusBoard board = TestSettings.withoutLease().board(BootClock.system());
        try (ProbeApi api = new ProbeApi(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), board)) {
            assertThat(status(api, "/healthz")).isEqualTo(200);
            assertThat(status(api, "/readyz")).isEqualTo(503);
            assertThat(status(api, "/v1/self")).isEqualTo(404);

            StatusBoardAccess.member(board, 17, 3, "a");
            assertThat(status(api, "/readyz")).isEqualTo(200);
        }
    }

    @Test
    void aBalancersPollsMakeNoPromiseAndHeadGetsNoBody() {
        StatusBoard board = new TestSettings().board(() -> 0);
        StatusBoardAccess.member(board, 17, 3, "a");
        StatusBoardAccess.confirmed(board, 17, LIMIT.toNanos(), DatagramPath.UDP);
        assertThat(answer("GET /leader", board)).startsWith("HTTP/1.1 200").endsWith("leading\n");
        assertThat(answer("HEAD /serving", board)).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");

        StatusBoardAccess.drained(board, 17);

        assertThat(StatusBoardAccess.next(board)).isEqualTo(new Candidacy.Step.GiveUp(17));
        assertThat(answer("OPTIONS /leader", board)).startsWith("HTTP/1.1 503");
        assertThat(answer("GET /serving", board)).startsWith("HTTP/1.1 503");
        assertThat(answer("GET /readyz", board)).startsWith("HTTP/1.1 200");
    }

    private static String answer(String request, StatusBoard board) {
        return new String(ProbeApi.answer(request + " HTTP/1.0\r\n\r\n", board).orElseThrow(), StandardCharsets.UTF_8);
    }

    private static int status(ProbeApi api, String path) throws IOException {
        try (HttpCall call =
                new HttpCall(new HostPort("127.0.0.1", api.address().getPort()))) {
            call.send(NodeRequest.get(path), LIMIT, LIMIT);
            return call.status();
        }
    }
}
