package io.groupmembership.operator.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.quarkus.test.Mock;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Replaces the operator's client in every Quarkus test. That one would log in to the user's current cluster. */
@Mock
@Singleton
class InMemoryClientProducer {
    private final ApiServerInMemory server = new ApiServerInMemory();

    @Produces
    @Singleton
    KubernetesClient client() {
        return server.client();
    }

    @PreDestroy
    void close() {
        server.close();
    }
}
