package io.groupmembership.sidecar.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class KubeletProbeTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;

    /** The path has the status, and the query where to go. */
    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            URI url = exchange.getRequestURI();
            requests.add(url.getPath() + " " + exchange.getRequestHeaders().get("Host")
                    + exchange.getRequestHeaders().get("Accept")
                    + exchange.getRequestHeaders().get("X-Key"));
            if (url.getQuery() != null) {
                exchange.getResponseHeaders()
                        .add("Location", url.getQuery().equals("again") ? "?again" : url.getQuery());
            }
            exchange.sendResponseHeaders(Integer.parseInt(url.getPath().substring(1)), -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private String failure(String path, String... headers) throws InterruptedException {
        String url = "http://127.0.0.1:" + server.getAddress().getPort() + path;
        return new KubeletProbe(new DeclaredProbe.Target(url, List.of(headers)), requests::add)
                .failure(Duration.ofSeconds(30))
                .orElse("none");
    }

    @ParameterizedTest
    @CsvSource({
        "/204, none, 1",
        "/304, none, 1",
        "/302, none, 1",
        "/400, HTTP status 400, 1",
        "/302?/200, none, 2",
        "/307?/503, HTTP status 503, 2",
        "/301?http://localhost:1/503, none, 1",
        "/302?again, stopped after 10 redirects, 10"
    })
    void statusesAndRedirectsCountAsForTheKubelet(String path, String expected, int count) throws InterruptedException {
        assertThat(failure(path)).isEqualTo(expected);
        assertThat(requests).hasSize(count);
    }

    static Stream<String> unusualHeaders() {
        return Stream.of(
                "Location: /login?state=a|b",
                "Location: http://elsewhere.invalid/a|b",
                "Location: /{a}[0]",
                "Location: /100%",
                "Location: /café#a#b",
                "Set-Cookie: " + "a".repeat(9_000),
                "X-Folded: one\r\n two");
    }

    @ParameterizedTest
    @MethodSource("unusualHeaders")
    void headersThatTheKubeletAcceptsPass(String header) throws Exception {
        try (ServerSocket raw = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.startVirtualThread(() -> {
                answer(raw, "302 Found\r\n" + header);
                answer(raw, "200 OK");
            });

            assertThat(new KubeletProbe(
                                    new DeclaredProbe.Target("http://127.0.0.1:" + raw.getLocalPort(), List.of()),
                                    requests::add)
                            .failure(Duration.ofSeconds(30)))
                    .isEmpty();
        }
    }

    /** Java can't serve such a certificate either, so this is the start of a handshake of TLS 1.2. */
    @Test
    void aCertificateThatJavaCannotReadIsAWarning() throws Exception {
        byte[] handshake = HexFormat.of()
                .parseHex("1603030036" + "020000260303" + "11".repeat(32) + "00c02f00" + "0b0000080000050000023000");
        try (ServerSocket raw = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            Thread.startVirtualThread(() -> answer(raw, handshake));

            assertThat(new KubeletProbe(
                                    new DeclaredProbe.Target("https://127.0.0.1:" + raw.getLocalPort(), List.of()),
                                    requests::add)
                            .failure(Duration.ofSeconds(30)))
                    .isEmpty();
            assertThat(requests).singleElement().asString().endsWith("Give the certificate a subject");
        }
    }

    private static void answer(ServerSocket raw, String head) {
        answer(raw, ("HTTP/1.1 " + head + "\r\nContent-Length: 0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
    }

    private static void answer(ServerSocket raw, byte[] bytes) {
        try (Socket socket = raw.accept()) {
            socket.getOutputStream().write(bytes);
            byte[] _ = socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            // the test is over
        }
    }

    @Test
    void headersAreSentAlsoAfterARedirect() throws InterruptedException {
        assertThat(failure("/302?/200", "host: shop.example", "Accept: ", "X-Key: a", "X-Key: b"))
                .isEqualTo("none");

        assertThat(requests).containsExactly("/302 [shop.example]null[a, b]", "/200 [shop.example]null[a, b]");
    }
}
