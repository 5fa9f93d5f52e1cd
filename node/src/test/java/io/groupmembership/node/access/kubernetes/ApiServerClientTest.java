package io.groupmembership.node.access.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.OpensslIssuer;
import io.groupmembership.testing.SilencingRelay;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
@Needs("openssl")
class ApiServerClientTest {
    private static final Duration LIFE = Duration.ofDays(1);

    private final Vertx vertx = Vertx.vertx();

    @TempDir
    Path credentials;

    @AfterEach
    void stop() {
        vertx.close();
    }

    @Test
    void allConnectionsAreReplacedIfOneFallsSilent() throws Exception {
        List<HttpServerRequest> waiting = new CopyOnWriteArrayList<>();
        // the first two calls overlap, so the pool has two connections
        int port = serve("127.0.0.1", request -> {
            waiting.add(request);
            if (waiting.size() == 2) {
                waiting.getFirst().response().end("1");
            }
            if (waiting.size() >= 2) {
                request.response().end("1");
            }
        });
        try (SilencingRelay relay = SilencingRelay.to(port)) {
            ApiServerClient server = client("127.0.0.1", relay.port());
            assertThat(List.of(server.get("/"), server.get("/")))
                    .allMatch(call -> call.join().status() == 200);

            relay.silenceOpenConnections();

            assertThat(server.get("/").join().problem()).isEqualTo("the Kubernetes API server can't be reached");
            assertThat(server.get("/").join().status()).isEqualTo(200);
        }
    }

    @Test
    void noCallFailsIfAllIdleConnectionsTurnOutToBeClosed() throws Exception {
        List<HttpServerRequest> first = new CopyOnWriteArrayList<>();
        ApiServerClient server = client("127.0.0.1", serve("127.0.0.1", request -> {
            if (request.path().equals("/first")) {
                first.add(request);
            } else if (first.stream().anyMatch(old -> old.connection().equals(request.connection()))) {
                request.connection().close();
            } else {
                request.response().end("1");
            }
        }));
        List<CompletableFuture<ApiServerClient.Response>> overlapping =
                Stream.generate(() -> server.get("/first")).limit(5).toList();
        await().until(() -> first.size() == 5);
        first.forEach(request -> request.response().end("1"));
        overlapping.forEach(CompletableFuture::join);

        assertThat(server.get("/").join().status()).isEqualTo(200);
        assertThat(server.failures()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"P521_SEC1", "ED25519"})
    void theServerMayHaveAnyKeyThatJavaKnows(OpensslIssuer.KeyForm form) throws Exception {
        Path files = OpensslIssuer.create(credentials).issue("server", form, "/CN=a", "subjectAltName=IP:127.0.0.1");
        int port = serve(
                Files.readString(files.resolve("ca.crt")),
                KeyCertOptions.wrap(ReloadingTls.of(TlsFiles.in(files)).keyManager()),
                request -> request.response().end("1"));

        assertThat(client("127.0.0.1", port).get("/").join().status()).isEqualTo(200);
    }

    @Test
    void callsThatCanNotStartUseUpNoPermits() throws Exception {
        ApiServerClient server = client(
                "127.0.0.1", serve("127.0.0.1", request -> request.response().end("1")));
        assertThat(server.get("/").join().status()).isEqualTo(200);
        vertx.close().toCompletionStage().toCompletableFuture().join();

        for (int i = 0; i < ApiServerClient.MAX_IN_FLIGHT; i++) {
            assertThat(server.get("/").get(1, TimeUnit.MINUTES).status()).isZero();
        }
        assertThat(server.isBusy()).isFalse();
    }

    @Test
    void anOversizedAnswerIsRefusedButIsNoOutage() throws Exception {
        ApiServerClient server = client(
                "127.0.0.1",
                serve(
                        "127.0.0.1",
                        request -> request.response()
                                .setChunked(true)
                                .end("1" + " ".repeat(Integer.parseInt(request.query()) - 1))));

        assertThat(server.get("/?" + (ApiServerConnections.MAX_BYTES + 1))
                        .join()
                        .status())
                .isZero();
        assertThat(server.isUnreachable()).isFalse();
        assertThat(server.get("/?" + ApiServerConnections.MAX_BYTES)
                        .join()
                        .json()
                        .asInt())
                .isOne();
    }

    @Test
    void theCertificateMustHaveTheServersName() throws Exception {
        int port = serve("localhost", request -> request.response().end("1"));

        assertThat(client("localhost", port).get("/").join().status()).isEqualTo(200);
        assertThat(client("127.0.0.1", port).get("/").join().status()).isZero();
        assertThat(client(
                                "localhost",
                                serve("other", request -> request.response().end("1")))
                        .get("/")
                        .join()
                        .status())
                .isZero();
    }

    /** This address has the syntax of IPv6, and also works on a machine without it. */
    @Test
    void theServerMayHaveAnAddressInBrackets() throws Exception {
        int port = serve("127.0.0.1", request -> request.response().end("\"" + request.getHeader("Host") + "\""));

        assertThat(client("[::ffff:127.0.0.1]", port).get("/").join().json().asText())
                .isEqualTo("[::ffff:127.0.0.1]:" + port);
    }

    @Test
    void aNewAuthorityReplacesTheOldOneEvenOnOpenConnections() throws Exception {
        ApiServerClient server = client(
                "127.0.0.1", serve("127.0.0.1", request -> request.response().end("1")));
        Path ca = credentials.resolve("ca.crt");
        String own = Files.readString(ca);
        assertThat(server.get("/").join().status()).isEqualTo(200);

        Files.writeString(
                ca,
                CertificateAuthority.create("other", LIFE, Instant.now())
                        .keyed()
                        .certificatePem());
        server.refresh();
        assertThat(server.get("/").join().status()).isZero();

        Files.writeString(ca, own);
        server.refresh();
        assertThat(server.get("/").join().status()).isEqualTo(200);

        Files.writeString(ca, "");
        server.refresh();
        assertThat(server.get("/").join().status()).isEqualTo(200);
        assertThat(server.warning()).isPresent();
    }

    @Test
    void unusedFieldsAreSkipped() throws Exception {
        byte[] pod = """
                {"managedFields":[{"uid":1}],"env":"a","uid":"u","state":{"running":{},"volumes":{"uid":2}}}""".getBytes(StandardCharsets.UTF_8);

        assertThat(ApiServerJson.read(pod)).hasToString("{\"uid\":\"u\",\"state\":{\"running\":{}}}");
    }

    private ApiServerClient client(String host, int port) {
        return new ApiServerClient(
                vertx, URI.create("https://" + host + ":" + port), credentials, FakeApiServer.TIMEOUT);
    }

    /** Starts a server on loopback whose certificate has this name, writes its credentials, and returns its port. */
    private int serve(String name, Handler<HttpServerRequest> handler) throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("kubernetes", LIFE, Instant.now());
        boolean isAddress = HostPort.isAddress(name);
        KeyedCertificate own = authority.issue(
                CertificateRequest.node(
                        "kubernetes",
                        isAddress ? List.of() : List.of(name),
                        isAddress ? List.of(name) : List.of(),
                        LIFE),
                Instant.now());
        return serve(
                authority.keyed().certificatePem(),
                new PemKeyCertOptions()
                        .setCertValue(Buffer.buffer(own.certificatePem()))
                        .setKeyValue(Buffer.buffer(own.keyPem())),
                handler);
    }

    private int serve(String ca, KeyCertOptions key, Handler<HttpServerRequest> handler) throws Exception {
        Files.writeString(credentials.resolve("ca.crt"), ca);
        Files.writeString(credentials.resolve("token"), "node-token");
        return vertx.createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(key))
                .requestHandler(handler)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(1, TimeUnit.MINUTES)
                .actualPort();
    }
}
