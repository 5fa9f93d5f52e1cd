package io.groupmembership.operator.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.groupmembership.certificates.KeyedCertificate;
import io.groupmembership.certificates.StrictPem;
import io.groupmembership.testing.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;

class CertificateSecretCodecTest {
    private static final CertificateSpec TERMS = DefaultCertificateSpec.webhook("groupmembership-system");
    private static final CertificateIssuer ISSUER = new CertificateIssuer(TERMS);

    private final Instant now = Instant.now();
    private final KeyedCertificate old = ISSUER.issueCa(now);
    private final KeyedCertificate newest = ISSUER.issueCa(now);
    private final ServingCertificate serving = new ServingCertificate(
            ISSUER.issueCertificate(newest, now), List.of(newest.certificate(), old.certificate()));

    @Test
    void secretsRoundTrip() {
        CaState authority = new CaState(newest, List.of(old.certificate()), Optional.of(Instant.EPOCH));

        assertThat(CertificateSecretCodec.WEBHOOK.readCa(
                        Optional.of(CertificateSecretCodec.WEBHOOK.write(Optional.empty(), authority))))
                .isEqualTo(new ReadResult.Present<>(authority));
        assertThat(CertificateSecretCodec.WEBHOOK.readCertificate(
                        Optional.of(CertificateSecretCodec.WEBHOOK.write(Optional.empty(), serving))))
                .isEqualTo(new ReadResult.Present<>(serving));
    }

    @Test
    void anEarlierRotationLeavesNoTrace() {
        Secret before = CertificateSecretCodec.WEBHOOK.write(
                Optional.empty(), new CaState(newest, List.of(old.certificate()), Optional.of(Instant.EPOCH)));
        CaState after = new CaState(newest, List.of(), Optional.empty());

        assertThat(CertificateSecretCodec.WEBHOOK.readCa(
                        Optional.of(CertificateSecretCodec.WEBHOOK.write(Optional.of(before), after))))
                .isEqualTo(new ReadResult.Present<>(after));
    }

    @Test
    void aSecretKeepsItsVersionAndWhatOthersWroteOnIt() {
        Secret before = new SecretBuilder(CertificateSecretCodec.WEBHOOK.write(Optional.empty(), serving))
                .editMetadata()
                .withResourceVersion("7")
                .addToLabels("team", "a")
                .endMetadata()
                .build();

        Secret after = CertificateSecretCodec.WEBHOOK.write(Optional.of(before), serving);

        assertThat(after.getMetadata().getResourceVersion()).isEqualTo("7");
        assertThat(after.getMetadata().getLabels()).containsEntry("team", "a");
        assertThat(after.getType()).isEqualTo("kubernetes.io/tls");
    }

    @Test
    void theKeyOfTheCaIsNotBesideTheCertificate() {
        Secret secret = CertificateSecretCodec.WEBHOOK.write(Optional.empty(), serving);

        assertThat(secret.getData()).containsOnlyKeys("tls.crt", "tls.key", "ca.crt");
    }

    @Test
    void anUnreadableSecretIsReportedAsUnreadable() {
        Secret good = CertificateSecretCodec.WEBHOOK.write(Optional.empty(), serving);
        String otherKey = StrictPem.key(ISSUER.issueCa(now).key());
        List<Secret> bad = List.of(
                new SecretBuilder(good).withData(null).build(),
                with(good, "tls.crt", ""),
                with(good, "tls.crt", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"),
                with(good, "tls.key", "nothing"),
                with(good, "tls.key", "-----BEGIN PRIVATE KEY-----\n????\n-----END PRIVATE KEY-----\n"),
                with(good, "tls.key", otherKey),
                new SecretBuilder(good).addToData("tls.crt", "not base64!").build());
        for (Secret secret : bad) {
            assertThat(CertificateSecretCodec.WEBHOOK.readCertificate(Optional.of(secret)))
                    .isInstanceOf(ReadResult.Unreadable.class);
        }
        assertThat(CertificateSecretCodec.WEBHOOK.readCertificate(Optional.empty()))
                .isInstanceOf(ReadResult.Absent.class);
    }

    @Test
    void aClientThatTrustsTheBundleAndAsksForTheServiceAcceptsTheCertificate() throws Exception {
        assertThat(handshake("groupmembership-webhook.groupmembership-system.svc"))
                .isTrue();
        assertThat(handshake("kubernetes.default.svc")).isFalse();
    }

    private static Secret with(Secret secret, String key, String text) {
        return new SecretBuilder(secret)
                .addToData(key, Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII)))
                .build();
    }

    private boolean handshake(String host) throws GeneralSecurityException, IOException, InterruptedException {
        SSLContext server = TlsContexts.of(
                serving.certificate().key(), serving.certificate().certificate());
        SSLContext client = TlsContexts.trusting(old.certificate(), newest.certificate());
        try (SSLServerSocket listening =
                (SSLServerSocket) server.getServerSocketFactory().createServerSocket(0)) {
            Thread accepting = Thread.startVirtualThread(() -> {
                try (SSLSocket accepted = (SSLSocket) listening.accept()) {
                    accepted.startHandshake();
                } catch (IOException e) {
                    // the client did not like it
                }
            });
            try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), listening.getLocalPort());
                    SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket(plain, host, 443, true)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
                socket.startHandshake();
                return true;
            } catch (IOException e) {
                return false;
            } finally {
                accepting.join();
            }
        }
    }
}
