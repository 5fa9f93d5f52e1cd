package io.groupmembership.operator.certificate;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfiguration;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.groupmembership.crds.ApiGroup;
import io.groupmembership.operator.kubernetes.OwnershipGuard;
import java.util.Optional;

/**
 * Stores the webhook's certificate in Kubernetes: two Secrets in the operator's namespace, and the webhook's
 * configuration.
 */
final class KubernetesWebhookCertificateStore implements WebhookCertificateStore {
    static final String CONFIGURATION_NAME = "groupmembership";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final PatchContext JSON_PATCH = new PatchContext.Builder()
            .withPatchType(PatchType.JSON)
            .withFieldManager(ApiGroup.OPERATOR)
            .build();

    private final KubernetesClient client;
    private final String namespace;

    KubernetesWebhookCertificateStore(KubernetesClient client, String namespace) {
        this.client = client;
        this.namespace = namespace;
    }

    @Override
    public Optional<Secret> secret(String name) {
        return Optional.ofNullable(
                client.secrets().inNamespace(namespace).withName(name).get());
    }

    @Override
    public Optional<MutatingWebhookConfiguration> configuration() {
        return Optional.ofNullable(client.admissionRegistration()
                .v1()
                .mutatingWebhookConfigurations()
                .withName(CONFIGURATION_NAME)
                .get());
    }

    @Override
    public boolean create(Secret secret) {
        return ConditionalWrite.tryWrite(
                () -> client.secrets().inNamespace(namespace).resource(secret).create());
    }

    @Override
    public boolean replace(Secret secret) {
        // throws, so that the log names a Secret that is in the way
        OwnershipGuard.requireOurs(secret);
        return ConditionalWrite.tryWrite(() -> OwnershipGuard.update(client, secret));
    }

    /** Patches instead of updating, to keep fields of the configuration that this client does not know. */
    @Override
    public boolean patchCaBundle(MutatingWebhookConfiguration read, String caBundle) {
        ArrayNode patch = JSON.createArrayNode();
        patch.addObject()
                .put("op", "test")
                .put("path", "/metadata/resourceVersion")
                .put("value", read.getMetadata().getResourceVersion());
        for (int i = 0; i < read.getWebhooks().size(); i++) {
            patch.addObject()
                    .put("op", "add")
                    .put("path", "/webhooks/" + i + "/clientConfig/caBundle")
                    .put("value", caBundle);
        }
        return ConditionalWrite.tryWrite(() -> client.admissionRegistration()
                .v1()
                .mutatingWebhookConfigurations()
                .withName(CONFIGURATION_NAME)
                .patch(JSON_PATCH, patch.toString()));
    }
}
