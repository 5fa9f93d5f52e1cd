package io.groupmembership.node.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthServerTest {
    private final List<Socket> sockets = new ArrayList<>();
    private final int port;
    private final HealthServer health;

    HealthServerTest() throws IOException {
        port = FreePorts.next();
        health = new HealthServer("127.0.0.1", port, () -> true, () -> false);
    }

    @AfterEach
    void close() throws IOException {
        health.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET /q/health/live, 200",
        "HEAD /q/health/live?x, 200",
        "GET /q/health/ready, 503",
        "GET /q/metrics, 404",
        "GET /v1/groups, 404",
        "GET /q/health/live/../../metrics, 404"
    })
    void itServesOnlyHealth(String request, int status) throws IOException {
        assertThat(answer(request)).startsWith("HTTP/1.1 " + status).endsWith("\r\n\r\n");
    }

    @Test
    void silentConnectionsDoNotKeepAProbeOut() throws IOException {
        for (int i = 0; i < 40; i++) {
            connect();
        }
        assertThat(answer("GET /q/health/live")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aPortThatIsTakenIsNamed() {
        assertThatThrownBy(() -> new HealthServer("127.0.0.1", port, () -> true, () -> true).close())
                .hasMessageStartingWith("gm.health-port: 127.0.0.1:" + port);
    }

    private Socket connect() throws IOException {
        sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
        return sockets.getLast();
    }

    private String answer(String request) throws IOException {
        Socket socket = connect();
        socket.setSoTimeout(30_000);
        socket.getOutputStream()
                .write((request + " HTTP/1.1\r\nHost: node\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
}
