package io.groupmembership.sidecar.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeepAliveConnectionTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
    private final int port;
    private final NodeList nodes;
    private HttpServer server;

    KeepAliveConnectionTest() throws IOException {
        port = FreePorts.next();
        nodes = new NodeList(List.of(new HostPort("127.0.0.1", port)), new Random(1));
        server = serve(port, connections);
    }

    /** Answers with the status that the path names. */
    private static HttpServer serve(int port, Set<InetSocketAddress> connections) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0, "/", exchange -> {
                    try (exchange) {
                        connections.add(exchange.getRemoteAddress());
                        exchange.sendResponseHeaders(
                                Integer.parseInt(
                                        exchange.getRequestURI().getPath().substring(1)),
                                2);
                        exchange.getResponseBody().write(new byte[2]);
                    }
                });
        server.start();
        return server;
    }

    @AfterEach
    void stop() {
        nodes.disconnect();
        server.stop(0);
    }

    @Test
    void callsShareOneConnection() throws IOException {
        call(425, 2);
        call(201, 2);
        call(200, 2);
        call(200, 2);
        assertThat(connections).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"503, 2", "200, 1"})
    void aRefusalOrAnUnreadBodyEndsTheConnection(int status, int bytesRead) throws IOException {
        call(status, bytesRead);
        call(200, 2);
        assertThat(connections).hasSize(2);
    }

    @Test
    void afterAFailureALoadBalancerGetsANewConnection() throws IOException {
        call(200, 2);
        nodes.onFailure(nodes.current());
        call(200, 2);
        assertThat(connections).hasSize(2);
    }

    @Test
    void aConnectionThatTheServerHasClosedIsReplacedWithinTheCall() throws IOException {
        call(200, 2);
        server.stop(0);
        server = serve(port, connections);
        assertThat(call(200, 2).lostKeptConnection()).isTrue();
        assertThat(call(200, 2).lostKeptConnection()).isFalse();
        assertThat(connections).hasSize(2);
    }

    private HttpCall call(int status, int bytesRead) throws IOException {
        try (HttpCall call = nodes.idempotentCall(nodes.current())) {
            call.send(NodeRequest.get("/" + status), LONG, LONG);
            assertThat(call.status()).isEqualTo(status);
            assertThat(call.body().readNBytes(bytesRead)).hasSize(bytesRead);
            return call;
        }
    }
}
