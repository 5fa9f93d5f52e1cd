package io.groupmembership.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.groupmembership.cli.CannedServer;
import io.groupmembership.cli.CliFailure;
import io.groupmembership.client.http.Answer;
import io.groupmembership.client.http.Request;
import io.groupmembership.client.http.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

final class ApiClientTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Sends real requests, but lets the test choose the timeout of each attempt. */
    private record AdjustedTimeouts(BiFunction<URI, Duration, Duration> adjust) implements Transport {
        @Override
        public Answer send(URI server, Request request, Duration timeout) throws IOException {
            return Connector.PLAIN.send(server, request, adjust.apply(server, timeout));
        }

        @Override
        public Opened open(URI server, Request request, Duration timeout) throws IOException {
            return Connector.PLAIN.open(server, request, adjust.apply(server, timeout));
        }
    }

    private static ApiClient client(Duration timeout, String... servers) {
        return client(Connector.PLAIN, timeout, servers);
    }

    private static ApiClient client(Transport transport, Duration timeout, String... servers) {
        return new ApiClient(
                Connector.PLAIN,
                transport,
                List.of(servers).stream().map(URI::create).toList(),
                timeout);
    }

    @Test
    void theNextServerIsTriedIfOneCannotServe() {
        try (CannedServer minority = CannedServer.problem(503, "no majority");
                CannedServer healthy = CannedServer.json(200, "{}")) {
            Answer answer = client(TIMEOUT, minority.url(), healthy.url()).send(Request.get("/v1/groups"));
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.server()).isEqualTo(URI.create(healthy.url()));
        }
    }

    @Test
    void aServerThatHangsLeavesTimeForTheNext() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
                CannedServer healthy = CannedServer.json(200, "{}")) {
            String hanging = "http://127.0.0.1:" + silent.getLocalPort();
            Transport shortensTheHang = new AdjustedTimeouts((server, timeout) -> {
                if (server.getPort() != silent.getLocalPort()) {
                    return timeout;
                }
                assertThat(timeout).isLessThanOrEqualTo(TIMEOUT.dividedBy(2));
                return Duration.ofMillis(300);
            });
            Answer answer =
                    client(shortensTheHang, TIMEOUT, hanging, healthy.url()).send(Request.get("/v1/groups"));
            assertThat(answer.status()).isEqualTo(200);
        }
    }

    @Test
    void aSentRequestThatTimesOutIsReportedAsReceivedButUnanswered() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            ApiClient client = client(Duration.ofMillis(300), "http://127.0.0.1:" + silent.getLocalPort());
            Request write = Request.write("DELETE", "/v1/x", null);

            assertThatThrownBy(() -> client.send(write))
                    .hasMessageEndingWith("received the request but did not answer in time. It may have been applied");
            assertThatThrownBy(() -> client.send(Request.get("/v1/x")))
                    .hasMessageEndingWith("received the request but did not answer in time.");
        }
    }

    @Test
    void anUnansweredWriteKeepsItsUnknownOutcomeIfTheNextServerFailsToo() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
                CannedServer minority = CannedServer.problem(503, "no majority")) {
            ApiClient client =
                    client(Duration.ofMillis(600), "http://127.0.0.1:" + silent.getLocalPort(), minority.url());

            assertThatThrownBy(() -> client.send(Request.write("DELETE", "/v1/x", null)))
                    .hasMessageContaining("may have been applied");
        }
    }

    @Test
    void aWriteThatIsSentAgainKeepsItsIdempotencyKey() {
        try (CannedServer stopping = CannedServer.problem(503, "shutting down");
                CannedServer healthy = CannedServer.json(200, "{}")) {
            client(TIMEOUT, stopping.url(), healthy.url()).send(Request.write("DELETE", "/v1/x", null));
            assertThat(stopping.seen().getFirst().idempotencyKey())
                    .isNotEmpty()
                    .isEqualTo(healthy.seen().getFirst().idempotencyKey());
        }
    }

    @Test
    void whileALeaderIsElectedTheRoundIsRepeated() {
        AtomicInteger requests = new AtomicInteger();
        try (CannedServer server = new CannedServer(exchange ->
                CannedServer.send(exchange, requests.incrementAndGet() < 3 ? 503 : 200, "application/json", "{}"))) {
            assertThat(client(TIMEOUT, server.url())
                            .send(Request.get("/v1/groups"))
                            .status())
                    .isEqualTo(200);
            assertThat(requests).hasValue(3);
        }
    }

    @Test
    void aRefusalIsAnAnswerAndNoOtherServerIsAsked() {
        try (CannedServer first = CannedServer.problem(409, "another instance is in");
                CannedServer second = CannedServer.json(200, "{}")) {
            assertThat(client(TIMEOUT, first.url(), second.url())
                            .send(Request.get("/v1/groups"))
                            .status())
                    .isEqualTo(409);
            assertThat(second.seen()).isEmpty();
        }
    }

    @Test
    void atTheDeadlineTheLastErrorIsReported() {
        try (CannedServer minority = CannedServer.problem(503, "no majority")) {
            Transport awaitsTheAnswer = new AdjustedTimeouts((_, _) -> TIMEOUT);
            assertThatThrownBy(() -> client(awaitsTheAnswer, Duration.ofMillis(300), minority.url())
                            .send(Request.get("/v1/groups")))
                    .isInstanceOf(CliFailure.class)
                    .hasMessage("no majority");
        }
    }

    @Test
    void thePathOfAServerPrecedesThatOfTheRequestAtEachOfItsAddresses() {
        InetAddress[] addresses = {InetAddress.getLoopbackAddress(), InetAddress.getLoopbackAddress()};
        Connector twoAddresses = new Connector(Optional.empty(), Optional.empty(), Optional.empty(), _ -> addresses);
        for (Connector connector : List.of(Connector.PLAIN, twoAddresses)) {
            try (CannedServer proxy = CannedServer.json(200, "{}")) {
                List<URI> servers = ServerList.parse("--server", proxy.url() + "/gm/", connector);

                new ApiClient(connector, servers, TIMEOUT).send(Request.get("/v1/groups"));

                assertThat(proxy.seen()).map(CannedServer.Seen::uri).containsExactly("/gm/v1/groups");
            }
        }
    }

    @Test
    void serversAreReadAsTheAgentReadsThem() {
        assertThat(ServerList.parse(
                        "--server", "127.0.0.1:7701, http://gm_node_1:1/ https://[::1]:2/gm/,", Connector.PLAIN))
                .containsExactly(
                        URI.create("http://127.0.0.1:7701"),
                        URI.create("http://gm_node_1:1"),
                        URI.create("https://[::1]:2/gm"));
        for (String wrong : List.of("", ",", "ftp://a", "http://a/{path}", "http://", "a b", "http://a?x", "a\u0007")) {
            assertThatThrownBy(() -> ServerList.parse("GM_SERVER", wrong, Connector.PLAIN))
                    .as("%s", wrong)
                    .isInstanceOf(CliFailure.class)
                    .hasMessageStartingWith("GM_SERVER: must ")
                    .message()
                    .doesNotContain("\u0007");
        }
    }

    @Test
    void everyAddressOfANameIsTriedAndTheServerIsCalledByItsName() throws Exception {
        List<String> hosts = new CopyOnWriteArrayList<>();
        try (CannedServer server = new CannedServer(exchange -> {
            hosts.add(exchange.getRequestHeaders().getFirst("Host"));
            CannedServer.send(exchange, 200, "application/json", "{}");
        })) {
            int port = URI.create(server.url()).getPort();
            Connector connector = new Connector(Optional.empty(), Optional.empty(), Optional.empty(), _ ->
                    new InetAddress[] {InetAddress.ofLiteral("127.0.0.2"), InetAddress.ofLiteral("127.0.0.1")});
            URI nodes = URI.create("http://gm_nodes:" + port);

            Answer answer = new ApiClient(connector, List.of(nodes), TIMEOUT).send(Request.get("/v1/groups"));

            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.server()).isEqualTo(nodes);
            assertThat(hosts).containsExactly("gm_nodes:" + port);
            connector.socket(nodes, TIMEOUT, TIMEOUT).close();
        }
    }
}
