package io.groupmembership.sidecar.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.groupmembership.protocol.ClusterHeader;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.dns.RememberedName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls without TLS, to a name whose address may be somebody else's by now. */
class RememberedAddressTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final AtomicReference<Optional<String>> lastHash = new AtomicReference<>(Optional.empty());
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
    private volatile String cluster = "ours";
    private HttpServer server;
    private NodeTransport transport;

    @BeforeEach
    void joinOnce(@TempDir Path directory) throws Exception {
        transport = NodeTransport.of(
                Optional.empty(), Optional.of(Files.writeString(directory.resolve("token"), "secret")), _ -> {});
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            connections.add(exchange.getRemoteAddress());
            if (!cluster.isEmpty()) {
                exchange.getResponseHeaders().add(ClusterHeader.HASH, cluster);
            }
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write(new byte[2]);
            exchange.close();
        });
        server.start();
        join(false);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void join(boolean dnsIsDown) throws IOException {
        requests.clear();
        connections.clear();
        HttpCall.Lookup lookup = (host, _, needsFresh) -> {
            if (dnsIsDown && needsFresh) {
                throw new UnknownHostException(host);
            }
            return new RememberedName.Answer(List.of(InetAddress.getLoopbackAddress()), dnsIsDown);
        };
        ServerUrl node = new ServerUrl(
                false, new HostPort("node.test", server.getAddress().getPort()));
        try (HttpCall call = new HttpCall(node, transport, lookup).toCluster(lastHash)) {
            call.send(NodeRequest.write("POST", "/join", "key", "{}"), LONG, LONG);
            call.skipBody();
        }
    }

    @Test
    void theClusterIsConfirmedOnTheSameConnectionBeforeTheTokenIsSent() throws IOException {
        join(true);

        assertThat(requests).containsExactly("/q/health/live null", "/join Bearer secret");
        assertThat(connections).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"theirs", ""})
    void anotherServerGetsNeitherTheJoinNorTheToken(String other) {
        cluster = other;

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> join(true)).hasMessageContaining("does not confirm");
            assertThat(requests).containsExactly("/q/health/live null");
        }
    }

    @Test
    void aFreshAnswerMayLeadToAnotherCluster() throws IOException {
        cluster = "restored";
        join(false);
        assertThat(requests).containsExactly("/join Bearer secret");

        join(true);
        assertThat(requests).endsWith("/join Bearer secret");
    }

    @Test
    void serversThatNameNoClusterNeedDns() throws IOException {
        cluster = "";
        join(false);

        assertThatThrownBy(() -> join(true)).isInstanceOf(UnknownHostException.class);
        assertThat(requests).isEmpty();
    }
}
