package io.groupmembership.node.access.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.testing.SilencingRelay;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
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
    void aConnectionThatFallsSilentIsReplaced() throws Exception {
        try (SilencingRelay relay = SilencingRelay.to(serveHttp2().actualPort())) {
            ApiServerClient server = new ApiServerClient(
                    URI.create("https://127.0.0.1:" + relay.port()), credentials, FakeApiServer.TIMEOUT);
            assertThat(server.get("/").join().json().asText()).isEqualTo("HTTP_2");

            relay.silenceOpenConnections();

            assertThat(server.get("/").join().problem()).isEqualTo("the Kubernetes API server can't be reached");
            assertThat(server.get("/").join().json().asText()).isEqualTo("HTTP_2");
        }
    }

    /** Answers with the version of HTTP. Like an API server, it serves all calls of a client on one connection. */
    private HttpServer serveHttp2() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("kubernetes", LIFE, Instant.now());
        KeyedCertificate own = authority.issue(
                CertificateRequest.node("kubernetes", List.of(), List.of("127.0.0.1"), LIFE), Instant.now());
        Files.writeString(credentials.resolve("ca.crt"), authority.keyed().certificatePem());
        Files.writeString(credentials.resolve("token"), "node-token");
        return vertx.createHttpServer(new HttpServerOptions()
                        .setSsl(true)
                        .setUseAlpn(true)
                        .setKeyCertOptions(new PemKeyCertOptions()
                                .setCertValue(Buffer.buffer(own.certificatePem()))
                                .setKeyValue(Buffer.buffer(own.keyPem()))))
                .requestHandler(request -> request.response().end("\"" + request.version() + "\""))
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(1, TimeUnit.MINUTES);
    }
}
