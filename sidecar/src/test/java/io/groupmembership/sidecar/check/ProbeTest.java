package io.groupmembership.sidecar.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.groupmembership.protocol.tls.TlsFiles;
import io.groupmembership.sidecar.check.CheckOptions.Target;
import io.groupmembership.sidecar.command.ChildProcesses;
import io.groupmembership.sidecar.member.ErrorLog;
import io.groupmembership.sidecar.rules.settings.DeclaredProbe;
import io.groupmembership.testing.FreePorts;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Needs("cc")
class ProbeTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Optional<String> NAME = Optional.of("shop.example");

    @TempDir
    private Path directory = Path.of("");

    private final List<HttpServer> servers = new ArrayList<>();

    @BeforeAll
    static void findTheLauncher() {
        assertThat(ChildProcesses.prepare()).isEmpty();
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    /** A virtual host that answers with the status in its path. */
    private HostPort serve(HttpServer server) {
        server.createContext("/", exchange -> {
            boolean known =
                    NAME.orElseThrow().equals(exchange.getRequestHeaders().getFirst("Host"));
            exchange.sendResponseHeaders(
                    known ? Integer.parseInt(exchange.getRequestURI().getPath().substring(1)) : 404, -1);
            exchange.close();
        });
        server.start();
        servers.add(server);
        return new HostPort("127.0.0.1", server.getAddress().getPort());
    }

    private static void run(Target target, Duration timeout) throws Exception {
        Probe.of(target, Map.of("GM_GROUP", "jobs"), new ErrorLog(_ -> {})).run(timeout);
    }

    @Test
    void httpPassesOnlyWith2xxFromTheNamedHost() throws Exception {
        HostPort place = serve(HttpServer.create(LOOPBACK, 0));

        run(new Target.Http(false, place, "/204", NAME, Optional.empty()), LONG);
        assertThatThrownBy(() -> run(new Target.Http(false, place, "/301", NAME, Optional.empty()), LONG))
                .hasMessage("HTTP status 301");
        assertThatThrownBy(() -> run(new Target.Http(false, place, "/200", Optional.empty(), Optional.empty()), LONG))
                .hasMessage("HTTP status 404");
    }

    @Test
    void httpsVerifiesTheCaAndTheNameAndAcceptsTls12() throws Exception {
        Duration day = Duration.ofDays(1);
        CertificateAuthority authority = CertificateAuthority.create("test", day.multipliedBy(2), Instant.now());
        KeyedCertificate issued = authority.issue(
                CertificateRequest.node("shop", List.of(NAME.orElseThrow()), List.of(), day), Instant.now());
        Optional<Path> ca = Optional.of(
                Files.writeString(directory.resolve("ca.crt"), authority.keyed().certificatePem()));
        Files.writeString(directory.resolve("tls.key"), issued.keyPem());
        Files.writeString(directory.resolve("tls.crt"), issued.certificatePem());
        HttpsServer server = HttpsServer.create(LOOPBACK, 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(ReloadingTls.of(TlsFiles.in(directory)).sslContext()) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        parameters.setSSLParameters(new SSLParameters(null, new String[] {"TLSv1.2"}));
                    }
                });
        HostPort place = serve(server);

        run(new Target.Http(true, place, "/200", NAME, ca), LONG);
        new KubeletProbe(
                        new DeclaredProbe.Target("https://" + place + "/200", List.of("Host: " + NAME.orElseThrow())),
                        _ -> {})
                .run(LONG);
        assertThatThrownBy(() -> run(new Target.Http(true, place, "/200", Optional.of("other.example"), ca), LONG))
                .isInstanceOf(SSLHandshakeException.class);
        assertThatThrownBy(() -> run(new Target.Http(true, place, "/200", NAME, Optional.empty()), LONG))
                .isInstanceOf(SSLHandshakeException.class);
    }

    @Test
    void aFrozenServerPassesTcpButNotHttp() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            HostPort place = new HostPort("127.0.0.1", frozen.getLocalPort());

            run(new Target.Tcp(place), LONG);
            assertThatThrownBy(() ->
                            run(new Target.Http(false, place, "/", NAME, Optional.empty()), Duration.ofMillis(100)))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void aCommandThatHangsIsKilledWithItsChildren() throws Exception {
        Path pid = directory.resolve("pid");
        run(new Target.Command("test $GM_GROUP = jobs"), LONG);

        assertThatThrownBy(
                        () -> run(new Target.Command("sleep 60 & echo $! >" + pid + "; wait"), Duration.ofSeconds(2)))
                .hasMessage("the check's command has not ended within 2s");

        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                        .flatMap(child -> child.info().command()))
                .isEmpty();
    }

    @Test
    void anApplicationThatDoesNotListenIsSilent() throws Exception {
        int port = FreePorts.next();
        ApplicationHeartbeats heartbeats = new ApplicationHeartbeats(HeartbeatMode.TCP, "127.0.0.1:" + port);
        assertThat(heartbeats.probe()).contains("127.0.0.1:" + port + ": Connection refused");

        try (ServerSocket _ = new ServerSocket(port, 5, InetAddress.getLoopbackAddress())) {
            assertThat(heartbeats.probe()).isEmpty();
        }
    }
}
