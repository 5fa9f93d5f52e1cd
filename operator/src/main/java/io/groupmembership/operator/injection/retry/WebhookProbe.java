package io.groupmembership.operator.injection.retry;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.groupmembership.operator.injection.webhook.LeaderServiceMutator;
import io.groupmembership.operator.kubernetes.ApiError;

/**
 * Finds out whether the API server can call the webhook, by a dry run that stores nothing. It uses a Service, because
 * the operator may not create pods. A ready webhook pod proves less: a firewall or a wrong CA may be in the way.
 */
final class WebhookProbe {
    private static final String FAILURE = "failed calling webhook \"services.groupmembership.io\"";

    private WebhookProbe() {}

    /** @param namespace one that has a cluster, because the operator may create Services only there */
    static boolean isReachable(KubernetesClient kubernetes, String namespace) {
        Service service = new ServiceBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withGenerateName("groupmembership-probe-")
                .addToAnnotations(LeaderServiceMutator.KEY, "probe")
                .endMetadata()
                .withNewSpec()
                .withClusterIP("None")
                .addToSelector("app", "probe")
                .endSpec()
                .build();
        try {
            kubernetes.resource(service).dryRun().create();
            return true;
        } catch (KubernetesClientException e) {
            // a refusal by a quota or a policy says nothing against the webhook
            return e.getStatus() != null && !ApiError.message(e).contains(FAILURE);
        }
    }
}
