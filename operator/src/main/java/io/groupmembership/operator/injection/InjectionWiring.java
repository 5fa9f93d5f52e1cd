package io.groupmembership.operator.injection;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.settings.DefaultImage;
import io.groupmembership.operator.settings.OperatorSettings;
import io.quarkus.arc.DefaultBean;
import io.quarkus.runtime.StartupEvent;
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
    ClusterDirectory directory(OperatorSettings settings, Instance<KubernetesClient> client) {
        if (settings.role() != OperatorSettings.Role.WEBHOOK) {
            return ClusterDirectory.closed("this process is the controller, not the webhook");
        }
        InformerClusterDirectory directory = new InformerClusterDirectory(
                client.get(),
                settings.watched(),
                new GroupClaims(client.get(), settings.systemNamespace(), InstantSource.system()));
        directory.start();
        return directory;
    }

    void stop(@Disposes ClusterDirectory directory) {
        if (directory instanceof InformerClusterDirectory informers) {
            informers.close();
        }
    }

    /** Creates the directory at the start, not at the first request, because it needs time to list its objects. */
    void start(@Observes StartupEvent start, ClusterDirectory directory) {
        directory.notReady();
    }
}
