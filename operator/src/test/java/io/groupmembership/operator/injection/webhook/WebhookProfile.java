package io.groupmembership.operator.injection.webhook;

import io.groupmembership.certificates.CertificateAuthority;
import io.groupmembership.certificates.CertificateRequest;
import io.groupmembership.certificates.KeyedCertificate;
import io.quarkus.test.junit.QuarkusTestProfile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The role of the webhook, with a directory in memory. */
public final class WebhookProfile implements QuarkusTestProfile {
    @Override
    public Map<String, String> getConfigOverrides() {
        Duration life = Duration.ofDays(1);
        KeyedCertificate certificate = CertificateAuthority.create("ca", life, Instant.now())
                .issue(CertificateRequest.node("webhook", List.of("webhook.svc"), List.of(), life), Instant.now());
        return Map.of(
                "quarkus.http.tls-configuration-name", "webhook",
                "quarkus.tls.webhook.key-store.pem.0.cert", fileWith(certificate.certificatePem()),
                "quarkus.tls.webhook.key-store.pem.0.key", fileWith(certificate.keyPem()),
                "quarkus.http.test-ssl-port", "0",
                "gm.role", "webhook",
                "operator.namespace", "groupmembership-system",
                "quarkus.management.enabled", "false",
                "quarkus.http.test-port", "0");
    }

    private static String fileWith(String text) {
        try {
            Path file = Files.writeString(Files.createTempFile("webhook", ".pem"), text);
            file.toFile().deleteOnExit();
            return file.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Set<Class<?>> getEnabledAlternatives() {
        return Set.of(InMemoryAdmissionLookup.class);
    }
}
