package io.groupmembership.node;

import io.groupmembership.node.identity.ReloadingSecrets;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;

/** Reloads the cluster's secrets while the node runs. */
@ApplicationScoped
class SecretsReloader {
    private static final Duration PERIOD = Duration.ofSeconds(10);

    void onStart(@Observes StartupEvent start, Vertx vertx, ReloadingSecrets secrets) {
        vertx.setPeriodic(
                PERIOD.toMillis(),
                _ -> vertx.executeBlocking(() -> {
                    secrets.refresh();
                    return true;
                }));
    }
}
