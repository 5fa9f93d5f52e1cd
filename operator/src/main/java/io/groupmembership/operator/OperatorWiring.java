package io.groupmembership.operator;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.groupmembership.operator.cluster.ClusterReconciler;
import io.groupmembership.operator.cluster.NodeConnections;
import io.groupmembership.operator.connection.KubernetesClients;
import io.groupmembership.operator.connection.WriteGate;
import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.pod.PodInformer;
import io.groupmembership.operator.settings.DefaultImage;
import io.groupmembership.operator.settings.OperatorSettings;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.InstantSource;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Creates the parts of the operator that don't depend on the dependency injection framework. */
@ApplicationScoped
public class OperatorWiring {
    @Produces
    @Singleton
    WriteGate gate() {
        return new WriteGate();
    }

    @Produces
    @Singleton
    KubernetesClient kubernetes(WriteGate gate) {
        return KubernetesClients.create(Config.autoConfigure(null), gate);
    }

    void close(@Disposes KubernetesClient kubernetes) {
        kubernetes.close();
    }

    @Produces
    @Singleton
    EventWriter events(KubernetesClient kubernetes, @ConfigProperty(name = "pod.name") Optional<String> podName) {
        return new EventWriter(kubernetes, podName.orElse("operator"), InstantSource.system());
    }

    @Produces
    @Singleton
    PodInformer pods(KubernetesClient kubernetes, OperatorSettings settings) {
        return new PodInformer(kubernetes, settings.watched());
    }

    @Produces
    @Singleton
    NodeConnections connections(
            KubernetesClient kubernetes, PodInformer pods, OperatorSettings settings, WriteGate gate) {
        return new NodeConnections(
                kubernetes, settings.watched(), pods, settings.certificateTimes(), InstantSource.system(), gate);
    }

    @Produces
    @Singleton
    ClusterReconciler clusters(
            KubernetesClient kubernetes,
            NodeConnections connections,
            EventWriter events,
            ClusterReconciler.ClusterGroups groups,
            OperatorSettings settings) {
        return new ClusterReconciler(
                kubernetes,
                connections,
                events,
                groups,
                DefaultImage.of(settings.nodeImage(), settings),
                InstantSource.system());
    }
}
