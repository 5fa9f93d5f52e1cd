package io.groupmembership.operator.certificate;

import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhook;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfiguration;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.certificates.StrictPem;
import io.groupmembership.operator.certificate.CertificateRotation.TrustStore;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The certificate that the webhook serves, and the CA bundle with which the API servers verify it. */
public final class WebhookCertificates {
    private final CertificateRotation rotation;

    WebhookCertificates(WebhookCertificateStore objects, CertificateSpec spec, InstantSource clock) {
        rotation = new CertificateRotation(
                "webhook certificate",
                objects,
                CertificateSecretCodec.WEBHOOK,
                () -> new WebhookTrustStore(objects, objects.configuration()),
                spec,
                clock);
    }

    /** @param namespace the namespace of the operator and the webhook */
    public static WebhookCertificates of(
            KubernetesClient client, String namespace, CertificateTimes times, InstantSource clock) {
        return new WebhookCertificates(
                new KubernetesWebhookCertificateStore(client, namespace),
                CertificateSpec.of(CertificateSpec.webhook(namespace), times),
                clock);
    }

    /** See {@link CertificateRotation#reconcile}. */
    public Duration reconcile() {
        return rotation.reconcile();
    }

    /** The CA bundle in the webhook's configuration. */
    private record WebhookTrustStore(
            WebhookCertificateStore objects, Optional<MutatingWebhookConfiguration> configuration)
            implements TrustStore {
        @Override
        public ReadResult<List<X509Certificate>> bundle() {
            if (configuration.isEmpty() || configuration.get().getWebhooks().isEmpty()) {
                return new ReadResult.Absent<>();
            }
            List<String> bundles = configuration.get().getWebhooks().stream()
                    .map(MutatingWebhook::getClientConfig)
                    .map(client -> client.getCaBundle() == null ? "" : client.getCaBundle())
                    .distinct()
                    .toList();
            if (bundles.size() != 1 || bundles.getFirst().isEmpty()) {
                return new ReadResult.Unreadable<>("the bundle is missing, or differs between webhooks");
            }
            try {
                return new ReadResult.Present<>(StrictPem.readCertificates(
                        new String(Base64.getDecoder().decode(bundles.getFirst()), StandardCharsets.US_ASCII)));
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                return new ReadResult.Unreadable<>("the bundle can't be read");
            }
        }

        @Override
        public boolean publish(List<X509Certificate> bundle) {
            return objects.patchCaBundle(
                    configuration.orElseThrow(),
                    Base64.getEncoder()
                            .encodeToString(StrictPem.certificates(bundle).getBytes(StandardCharsets.US_ASCII)));
        }
    }
}
