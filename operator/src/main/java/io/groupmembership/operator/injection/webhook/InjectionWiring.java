package io.groupmembership.operator.injection.webhook;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.injection.placement.PlacementLeases;
import io.groupmembership.operator.settings.DefaultImage;
import io.groupmembership.operator.settings.OperatorSettings;
import io.quarkus.arc.DefaultBean;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.quarkus.vertx.http.HttpServer;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.InstantSource;

/**
 * Creates the webhook's parts. In the controller role, nothing is watched, and {@code /mutate} answers that this is not
 * the webhook.
 */
@ApplicationScoped
class InjectionWiring {
    @Produces
    @Singleton
    @DefaultBean
    InjectionSettings settings(OperatorSettings settings) {
        return new InjectionSettings(DefaultImage.of(settings.sidecarImage(), settings), settings.allowKubeSystem());
    }

    @Produces
    @Singleton
    @DefaultBean
    AdmissionLookup lookup(OperatorSettings settings, Instance<KubernetesClient> client) {
        if (settings.role() != OperatorSettings.Role.WEBHOOK) {
            return AdmissionLookup.closed("this process is the controller, not the webhook");
        }
        InformerAdmissionLookup lookup = new InformerAdmissionLookup(
                client.get(),
                settings.watched(),
                new PlacementLeases(client.get(), settings.systemNamespace(), InstantSource.system()));
        lookup.start();
        return lookup;
    }

    @Produces
    @Singleton
    WebhookSelfTest selfTest(HttpServer server, TlsConfigurationRegistry certificates, KubernetesClient client) {
        return new WebhookSelfTest(server::getSecurePort, certificates, client);
    }

    void stop(@Disposes AdmissionLookup lookup) {
        if (lookup instanceof InformerAdmissionLookup informers) {
            informers.close();
        }
    }

    /** Creates the directory at the start, not at the first request, because it needs time to list its objects. */
    void start(@Observes StartupEvent start, AdmissionLookup lookup) {
        lookup.notReady();
    }
}
