package io.groupmembership.operator;

import jakarta.enterprise.context.ApplicationScoped;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;

/** Fails when a controller has stopped watching for good, so that Kubernetes restarts it. */
@Liveness
@ApplicationScoped
class ControllerLivenessCheck implements HealthCheck {
    private final ControllerLifecycle process;

    ControllerLivenessCheck(ControllerLifecycle process) {
        this.process = process;
    }

    @Override
    public HealthCheckResponse call() {
        return HealthCheckResponse.named("controller")
                .status(process.isHealthy())
                .build();
    }
}
