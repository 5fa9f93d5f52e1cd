package io.groupmembership.sidecar.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.sidecar.cluster.NodeList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterComparisonTest {
    private final List<HttpServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    /** To an agent that is short of CPU, all servers seem slow. */
    @Test
    void slowAnswersAreComparedToo() throws Exception {
        NodeList nodes = new NodeList(List.of(server("one", 1_100), server("other", 1_500)), new Random(1));

        assertThat(new ClusterComparison(nodes).conflict())
                .hasValueSatisfying(reason -> assertThat(reason).contains("belong to different clusters"));
    }

    private HostPort server(String cluster, long delayMillis) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS)
                        .execute(() -> answer(exchange, cluster)));
        server.start();
        servers.add(server);
        return HostPort.parse("127.0.0.1:" + server.getAddress().getPort());
    }

    private static void answer(HttpExchange exchange, String cluster) {
        try (exchange) {
            exchange.getResponseHeaders().add(ClusterHeader.HASH, cluster);
            exchange.sendResponseHeaders(200, -1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
