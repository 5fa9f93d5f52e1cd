package io.groupmembership.sidecar.localapi;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.ServerUrls.ServerUrl;
import io.groupmembership.protocol.api.Problem;
import io.groupmembership.sidecar.ManualClock;
import io.groupmembership.sidecar.cluster.NodeList;
import io.groupmembership.sidecar.member.MemberPaths;
import io.groupmembership.sidecar.member.TestSettings;
import io.groupmembership.testing.SilencingRelay;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The connections on which the agent forwards its application's requests. */
@Tag("slow")
class ConnectionReuseTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String HEADERS = " HTTP/1.1\r\nHost: localhost\r\nContent-Length: ";
    private static final String VIEW = "GET /v1/view" + HEADERS + "0\r\n\r\n";
    private static final String READ = "GET /v1/kv/a" + HEADERS + "0\r\n\r\n";
    private static final String WRITE = "PUT /v1/kv/a" + HEADERS + "1\r\n\r\nv";
    private static final String WRITE_WITH_KEY = "PUT /v1/kv/a" + HEADERS + "1\r\nIdempotency-Key: k\r\n\r\nv";

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final HttpServer node;
    private final SilencingRelay relay;
    private volatile int nodeStatus = 200;
    private volatile String problemCode = "";
    private LocalApi api;

    ConnectionReuseTest() throws IOException {
        node = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0, "/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                byte[] body = ("{\"type\":\"" + Problem.TYPE_PREFIX + problemCode + "\"}").getBytes(ISO_8859_1);
                exchange.sendResponseHeaders(nodeStatus, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        node.start();
        relay = SilencingRelay.to(node.getAddress().getPort());
        api = agent(relay.port());
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
        relay.close();
        node.stop(0);
    }

    @ParameterizedTest
    @CsvSource({"200, 1", "404, 1", "412, 1", "401, 2", "429, 2", "503, 2"})
    void onlyARefusalByTheNodeEndsTheConnection(int status, int connections) throws IOException {
        nodeStatus = status;
        assertThat(statusOf(READ)).isEqualTo(status);
        nodeStatus = 200;

        assertThat(List.of(statusOf(VIEW), statusOf(WRITE_WITH_KEY))).containsOnly(200);
        assertThat(relay.connections()).isEqualTo(connections);
    }

    @Test
    void aWriteWithoutAKeyAndALargeOneGetNewConnections() throws IOException {
        String large = "PUT /v1/kv/a" + HEADERS + "9000\r\nIdempotency-Key: k\r\n\r\n" + "v".repeat(9000);

        assertThat(List.of(statusOf(READ), statusOf(WRITE), statusOf(large))).containsOnly(200);
        assertThat(relay.connections()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {VIEW, WRITE_WITH_KEY})
    void aConnectionThatIsClosedOrSilentFailsNoRequest(String request) throws IOException {
        assertThat(statusOf(request)).isEqualTo(200);
        relay.reset();
        assertThat(statusOf(request)).isEqualTo(200);
        relay.silenceOpenConnections();
        assertThat(statusOf(request)).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteGoesToTheNextNodeIfTheFirstIsLost(boolean isSilent) throws IOException {
        api = agent(relay.port(), node.getAddress().getPort());
        assertThat(statusOf(READ)).isEqualTo(200);
        assertThat(relay.connections()).isOne();
        if (isSilent) {
            relay.silenceAllConnections();
        } else {
            relay.close();
        }

        assertThat(statusOf(WRITE_WITH_KEY)).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "412, precondition-failed, 412, precondition-failed",
        "429, overloaded, 503, the outcome is unknown",
        "507, cluster-full, 503, the outcome is unknown"
    })
    void theRefusalOfARepeatedWriteIsFinalOnlyIfTheClusterStoresIt(int refusal, String code, int status, String text)
            throws IOException {
        assertThat(statusOf(READ)).isEqualTo(200);
        relay.reset();
        nodeStatus = refusal;
        problemCode = code;

        assertThat(send(WRITE_WITH_KEY)).startsWith("HTTP/1.1 " + status).contains(text);
    }

    @Test
    void aReadGoesToTheNextNodeWithoutTheBodyOfAFailure() throws IOException {
        try (ServerSocket failing = new ServerSocket(0, 1, LOOPBACK)) {
            api = agent(failing.getLocalPort(), node.getAddress().getPort());
            Socket application = begin(READ);
            application.setSoTimeout((int) ForwardingTimeouts.TIMEOUT.toMillis() - 1_000);
            try (Socket fromAgent = failing.accept()) {
                fromAgent.getOutputStream().write("HTTP/1.1 503 \r\nContent-Length: 9\r\n\r\n".getBytes(ISO_8859_1));

                assertThat(new String(application.getInputStream().readAllBytes(), ISO_8859_1))
                        .startsWith("HTTP/1.1 200");
            }
        }
    }

    @Test
    void theAgentClosesAnUnusedConnection() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
            api = agent(server.getLocalPort());
            begin(READ);
            try (Socket fromAgent = server.accept()) {
                fromAgent.setSoTimeout(60_000);
                fromAgent.getOutputStream().write("HTTP/1.1 204 \r\n\r\n".getBytes(ISO_8859_1));

                assertThat(new String(fromAgent.getInputStream().readAllBytes(), ISO_8859_1))
                        .startsWith("GET ")
                        .doesNotContain("Connection: close");
            }
        }
    }

    /** Starts an agent that calls the first port first. */
    private LocalApi agent(int... ports) throws IOException {
        List<HostPort> places = new ArrayList<>();
        for (int port : ports) {
            places.add(new HostPort("127.0.0.1", port));
        }
        NodeList nodes = new NodeList(places, new Random(1));
        nodes.select(new ServerUrl(false, places.getFirst()));
        LocalApi agent = new LocalApi(
                new InetSocketAddress(LOOPBACK, 0),
                new TestSettings().state(new ManualClock()),
                new MemberPaths("shop", "payments", "a"),
                nodes,
                true);
        opened.add(agent);
        return agent;
    }

    private Socket begin(String request) throws IOException {
        Socket socket = new Socket(LOOPBACK, api.address().getPort());
        opened.add(socket);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return socket;
    }

    private String send(String request) throws IOException {
        try (Socket socket = begin(request)) {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private int statusOf(String request) throws IOException {
        return Integer.parseInt(send(request).substring(9, 12));
    }
}
