package io.groupmembership.operator.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.operator.node.NodeHttpClient;
import io.groupmembership.protocol.tls.GivenTls;
import io.groupmembership.testing.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The operator as the client of a server that demands a certificate, at an address that no certificate names. */
class NodeTlsTest {
    private static final CertificateIssuer NODES = new CertificateIssuer(
            DefaultCertificateSpec.of(new ClusterCertificateSubjects("shop", "main").nodes(List.of())));
    private static final CertificateIssuer OPERATORS =
            new CertificateIssuer(DefaultCertificateSpec.of(ClusterCertificateSubjects.operator()));

    private final Instant now = Instant.now();
    private final KeyedCertificate ca = NODES.issueCa(now);
    private final KeyedCertificate otherCa = NODES.issueCa(now);
    private final GivenTls tls = new GivenTls();
    private final NodeHttpClient http = NodeHttpClient.tls(tls.toServersOf(Set.of(CertificateRequest.NODES)));
    private @Nullable HttpsServer server;

    @AfterEach
    void stop() {
        if (server != null) {
            server.stop(0);
        }
        http.close();
    }

    private void serve(KeyedCertificate own, X509Certificate trusted) throws IOException, GeneralSecurityException {
        SSLContext context = TlsContexts.of(own.key(), own.certificate(), trusted);
        HttpsServer started = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        started.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters needed = context.getDefaultSSLParameters();
                needed.setNeedClientAuth(true);
                parameters.setSSLParameters(needed);
            }
        });
        started.createContext("/", exchange -> {
            String caller = ((com.sun.net.httpserver.HttpsExchange) exchange)
                    .getSSLSession()
                    .getPeerPrincipal()
                    .getName();
            byte[] body = caller.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        started.start();
        server = started;
    }

    private HttpsServer serving() {
        return Objects.requireNonNull(server);
    }

    private String call() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        http.node("127.0.0.1", serving().getAddress().getPort()))
                .timeout(Duration.ofSeconds(10))
                .build();
        return http.client().send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private void use(KeyedCertificate signer, List<X509Certificate> bundle) {
        KeyedCertificate own = OPERATORS.issueCertificate(signer, now);
        tls.use(own.key(), own.certificate(), bundle);
    }

    @Test
    void aNodeIsKnownByItsCaAndItsOrganizationAndTheOperatorByItsName() throws Exception {
        serve(NODES.issueCertificate(ca, now), ca.certificate());
        use(ca, List.of(ca.certificate()));

        assertThat(call()).contains("CN=operator").contains("groupmembership.io:admins");
    }

    @Test
    void anotherCasNodeAndAnAdministratorWhoServesAreNotCalled() throws Exception {
        use(ca, List.of(ca.certificate()));

        serve(NODES.issueCertificate(otherCa, now), ca.certificate());
        assertThatThrownBy(this::call).isInstanceOf(SSLException.class);
        serving().stop(0);

        CertificateIssuer admins = new CertificateIssuer(DefaultCertificateSpec.of(
                new CertificateSpec.Subject("operator", "groupmembership.io:admins", List.of("main.shop.svc"), true)));
        serve(admins.issueCertificate(ca, now), ca.certificate());
        assertThatThrownBy(this::call)
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("has none of the allowed groups");
    }

    @Test
    void beforeThereAreCertificatesNobodyIsCalled() throws Exception {
        serve(NODES.issueCertificate(ca, now), ca.certificate());

        assertThatThrownBy(this::call).isInstanceOf(IOException.class);
    }

    @Test
    void certificatesChangeBetweenTwoCallsOfOneClient() throws Exception {
        serve(NODES.issueCertificate(ca, now), ca.certificate());
        use(ca, List.of(ca.certificate()));
        assertThat(call()).contains("CN=operator");
        serving().stop(0);

        serve(NODES.issueCertificate(otherCa, now), otherCa.certificate());
        use(otherCa, List.of(ca.certificate(), otherCa.certificate()));
        assertThat(call()).contains("CN=operator");
    }
}
