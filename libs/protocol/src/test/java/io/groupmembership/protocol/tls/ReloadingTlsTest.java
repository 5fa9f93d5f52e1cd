package io.groupmembership.protocol.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.testing.Needs;
import io.groupmembership.testing.OpensslIssuer;
import io.groupmembership.testing.OpensslIssuer.KeyForm;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Needs("openssl")
class ReloadingTlsTest {
    private static final Duration LIFE = Duration.ofDays(1);
    private static final String NODES = CertificateRequest.NODES;

    private final CertificateAuthority ca = CertificateAuthority.create("one", LIFE, Instant.now());
    private final CertificateAuthority other = CertificateAuthority.create("two", LIFE, Instant.now());
    private final List<String> problems = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    Path root;

    private Path serverFiles = Path.of("");
    private Path clientFiles = Path.of("");

    @BeforeEach
    void twoSides() throws IOException {
        serverFiles = Files.createDirectory(root.resolve("server"));
        clientFiles = Files.createDirectory(root.resolve("client"));
        write(serverFiles, ca.keyed().certificatePem(), node(ca));
        write(clientFiles, ca.keyed().certificatePem(), node(ca));
    }

    private static KeyedCertificate node(CertificateAuthority by) {
        return by.issue(
                CertificateRequest.node("node-1", List.of("localhost"), List.of("127.0.0.1"), LIFE), Instant.now());
    }

    private static KeyedCertificate agent(CertificateAuthority by) {
        return by.issue(CertificateRequest.client("agent", List.of("shop"), LIFE), Instant.now());
    }

    private static void write(Path directory, String bundle, KeyedCertificate keyed) throws IOException {
        Files.writeString(directory.resolve("ca.crt"), bundle);
        Files.writeString(directory.resolve("tls.crt"), keyed.certificatePem());
        Files.writeString(directory.resolve("tls.key"), keyed.keyPem());
    }

    @Test
    void bothSidesKnowOneAnother() throws Exception {
        // given
        SSLContext server = ReloadingTls.of(TlsFiles.in(serverFiles)).sslContext();
        SSLContext client = ReloadingTls.of(TlsFiles.in(clientFiles)).sslContext();

        // when
        String protocol = talk(server, client, ReloadingTls.PROTOCOL);

        // then
        assertThat(protocol).isEqualTo("TLSv1.3");
    }

    @ParameterizedTest
    @EnumSource
    void certificatesOfAnotherIssuerWorkWithEachFormOfKey(KeyForm form) throws Exception {
        OpensslIssuer issuer = OpensslIssuer.create(root);
        Path files = issuer.issue("node", form, "/CN=node", "subjectAltName=DNS:localhost,IP:127.0.0.1");
        SSLContext both = ReloadingTls.of(TlsFiles.in(files)).sslContext();

        assertThat(talk(both, both, ReloadingTls.PROTOCOL)).isEqualTo("TLSv1.3");
    }

    @ParameterizedTest
    @CsvSource({
        "node.example.com, DNS:node.example.com, true",
        "node.example.com, DNS:NODE.example.com, true",
        "node.example.com, DNS:*.example.com, true",
        "node.example.com, DNS:other.example.com, false",
        "node.example.com, DNS:node.example.com.org, false",
        "node.example.com, URI:dns:node.example.com, false",
        "10.0.0.1, IP:10.0.0.1, true",
        "10.0.0.1, DNS:10.0.0.1, false"
    })
    void aServerMustHaveTheNameThatTheClientAsksFor(String host, String name, boolean accepted) throws Exception {
        Path files =
                OpensslIssuer.create(root).issue("node", KeyForm.values()[0], "/CN=node", "subjectAltName=" + name);
        SSLContext both = ReloadingTls.of(TlsFiles.in(files)).sslContext();

        assertThat(catchIOException(() -> talk(both, both, ReloadingTls.PROTOCOL, host)) == null)
                .isEqualTo(accepted);
    }

    @Test
    void theRightNameDoesNotExcuseAServerOfAnotherCa() throws Exception {
        write(serverFiles, ca.keyed().certificatePem(), node(other));
        SSLContext server = ReloadingTls.of(TlsFiles.in(serverFiles)).sslContext();
        SSLContext client = ReloadingTls.of(TlsFiles.in(clientFiles)).sslContext();

        assertThatIOException()
                .isThrownBy(() -> talk(server, client, ReloadingTls.PROTOCOL))
                .withMessageContaining("PKIX");
    }

    @Test
    void anOlderTlsIsRefused() throws Exception {
        SSLContext server = ReloadingTls.of(TlsFiles.in(serverFiles)).sslContext();
        SSLContext client = ReloadingTls.of(TlsFiles.in(clientFiles)).sslContext();

        assertThatIOException().isThrownBy(() -> talk(server, client, "TLSv1.2"));
    }

    @Test
    void aCertificateFromAnotherCaIsRejected() throws Exception {
        write(clientFiles, ca.keyed().certificatePem(), node(other));
        SSLContext server = ReloadingTls.of(TlsFiles.in(serverFiles)).sslContext();
        SSLContext client = ReloadingTls.of(TlsFiles.in(clientFiles)).sslContext();

        assertThatIOException().isThrownBy(() -> talk(server, client, ReloadingTls.PROTOCOL));
    }

    @Test
    void aCertificateOfAnotherGroupIsRejectedIfAGroupIsRequired() throws Exception {
        // given
        ReloadingTls server = ReloadingTls.of(TlsFiles.in(serverFiles));
        write(clientFiles, ca.keyed().certificatePem(), agent(ca));
        SSLContext client = ReloadingTls.of(TlsFiles.in(clientFiles)).sslContext();

        // when it is an agent's, then
        assertThat(talk(server.sslContext(), client, ReloadingTls.PROTOCOL)).isEqualTo("TLSv1.3");
        assertThatIOException().isThrownBy(() -> talk(server.sslContext(Set.of(NODES)), client, ReloadingTls.PROTOCOL));
    }

    @Test
    void theCaAndTheCertificatesAreChangedWhileBothRun() throws Exception {
        // given
        ReloadingTls server = live(serverFiles);
        ReloadingTls client = live(clientFiles);
        SSLContext serving = server.sslContext();
        SSLContext calling = client.sslContext();
        String one = ca.keyed().certificatePem();
        String two = other.keyed().certificatePem();
        KeyedCertificate old = node(ca);

        // when the second CA is appended, then
        for (Path side : List.of(serverFiles, clientFiles)) {
            write(side, one + two, old);
            nanos.addAndGet(FileMaterialSource.CHECK_INTERVAL.toNanos());
            assertThat(talk(serving, calling, ReloadingTls.PROTOCOL)).isEqualTo("TLSv1.3");
        }
        // when the certificates are swapped, one after the other, then
        for (Path side : List.of(serverFiles, clientFiles)) {
            write(side, one + two, node(other));
            nanos.addAndGet(FileMaterialSource.CHECK_INTERVAL.toNanos());
            assertThat(talk(serving, calling, ReloadingTls.PROTOCOL)).isEqualTo("TLSv1.3");
        }
        // when the first CA is dropped, then
        for (Path side : List.of(serverFiles, clientFiles)) {
            write(side, two, node(other));
            nanos.addAndGet(FileMaterialSource.CHECK_INTERVAL.toNanos());
            assertThat(talk(serving, calling, ReloadingTls.PROTOCOL)).isEqualTo("TLSv1.3");
        }
        // and what the first one signed is refused from now on
        write(clientFiles, two, old);
        nanos.addAndGet(FileMaterialSource.CHECK_INTERVAL.toNanos());
        SSLContext stranger = live(clientFiles).sslContext();
        assertThatIOException().isThrownBy(() -> talk(serving, stranger, ReloadingTls.PROTOCOL));
        assertThat(problems).isEmpty();
    }

    @Test
    void filesThatDoNotFitTogetherChangeNothingAndAreReportedOnce() throws Exception {
        // given
        ReloadingTls server = live(serverFiles);
        Optional<Instant> before = server.expiry();
        KeyedCertificate next = other.issue(
                CertificateRequest.node("node-1", List.of("localhost"), List.of(), LIFE.multipliedBy(2)),
                Instant.now());

        // when the certificate is there before its key
        Files.writeString(serverFiles.resolve("tls.crt"), next.certificatePem());
        nanos.addAndGet(FileMaterialSource.CHECK_INTERVAL.toNanos());
        Optional<Instant> meanwhile = server.expiry();
        nanos.addAndGet(FileMaterialSource.CHECK_INTERVAL.toNanos());
        server.expiry();

        // then
        assertThat(meanwhile).isEqualTo(before);
        assertThat(server.failures()).isEqualTo(1);
        assertThat(problems).singleElement().asString().contains("tls.key", "is not the key of");
        assertThat(problems.getFirst()).doesNotContain(next.keyPem().substring(30, 60));

        // when the key has come
        Files.writeString(serverFiles.resolve("tls.key"), next.keyPem());
        nanos.addAndGet(FileMaterialSource.CHECK_INTERVAL.toNanos());

        // then
        assertThat(server.expiry()).contains(next.certificate().getNotAfter().toInstant());
    }

    @Test
    void theFilesAreReadOnceInASecondAtMost() throws Exception {
        // given
        ReloadingTls server = live(serverFiles);
        Optional<Instant> before = server.expiry();

        // when
        write(
                serverFiles,
                ca.keyed().certificatePem(),
                ca.issue(
                        CertificateRequest.node("node-1", List.of("localhost"), List.of(), LIFE.dividedBy(2)),
                        Instant.now()));
        nanos.addAndGet(FileMaterialSource.CHECK_INTERVAL.toNanos() - 1);

        // then
        assertThat(server.expiry()).isEqualTo(before);
        nanos.addAndGet(1);
        assertThat(server.expiry()).isNotEqualTo(before);
    }

    @Test
    void theFirstReadingSaysWhichFileIsBad() throws Exception {
        Files.delete(serverFiles.resolve("tls.key"));
        assertRefused("tls.key: does not exist");

        write(serverFiles, "no certificate", node(ca));
        assertRefused("ca.crt: ");

        write(serverFiles, ca.keyed().certificatePem(), node(ca));
        Files.writeString(
                serverFiles.resolve("tls.key"), "-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----");
        assertRefused("tls.key: has no private key of the certificate's algorithm, EC");

        Files.writeString(serverFiles.resolve("tls.key"), node(ca).keyPem());
        assertRefused("tls.key: is not the key of");
    }

    private void assertRefused(String words) {
        assertThatThrownBy(() -> ReloadingTls.of(TlsFiles.in(serverFiles)))
                .isInstanceOf(TlsException.class)
                .hasMessageContaining(words);
    }

    private ReloadingTls live(Path files) throws TlsException {
        return ReloadingTls.of(TlsFiles.in(files), e -> problems.add(String.valueOf(e.getMessage())), nanos::get);
    }

    /** Says what was spoken; a byte goes both ways, since a server refuses a client after the client's handshake. */
    private static String talk(SSLContext server, SSLContext client, String protocol) throws Exception {
        return talk(server, client, protocol, "localhost");
    }

    /** @param host the name that the server's certificate must have; the connection goes to loopback anyway */
    private static String talk(SSLContext server, SSLContext client, String protocol, String host) throws Exception {
        try (SSLServerSocket listening =
                (SSLServerSocket) server.getServerSocketFactory().createServerSocket(0)) {
            listening.setSSLParameters(ReloadingTls.limited(listening.getSSLParameters()));
            listening.setNeedClientAuth(true);
            CompletableFuture<Void> served = CompletableFuture.runAsync(() -> {
                try (var socket = listening.accept()) {
                    socket.getOutputStream().write(socket.getInputStream().read());
                } catch (IOException _) {
                    // the client sees the end of the connection
                }
            });
            try (SSLSocket socket = (SSLSocket) client.getSocketFactory()
                    .createSocket(new Socket("localhost", listening.getLocalPort()), host, 1, true)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.setSoTimeout(5_000);
                socket.setEnabledProtocols(new String[] {protocol});
                socket.getOutputStream().write(7);
                if (socket.getInputStream().read() != 7) {
                    throw new IOException("refused");
                }
                return socket.getSession().getProtocol();
            } finally {
                served.get(5, TimeUnit.SECONDS);
            }
        }
    }
}
