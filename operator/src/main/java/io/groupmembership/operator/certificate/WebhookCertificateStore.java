package io.groupmembership.operator.certificate;

import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfiguration;
import java.util.Optional;

/** The objects that the rotation of the webhook's certificate reads and writes. */
interface WebhookCertificateStore extends SecretStore {
    Optional<MutatingWebhookConfiguration> configuration();

    /**
     * Sets the CA bundle of the webhooks. Does nothing and returns false if the configuration has changed since it was
     * read.
     *
     * @param caBundle in Base64, for every webhook of the configuration
     */
    boolean patchCaBundle(MutatingWebhookConfiguration read, String caBundle);
}
