package io.groupmembership.operator.injection.webhook;

import io.groupmembership.operator.settings.OperatorSettings;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/** A webhook is ready once it has injected a pod, and can decide about real ones. Other roles are always ready. */
@Readiness
@ApplicationScoped
class WebhookReadinessCheck implements HealthCheck {
    private final AdmissionLookup lookup;
    private final OperatorSettings settings;
    private final WebhookSelfTest selfTest;

    WebhookReadinessCheck(AdmissionLookup lookup, OperatorSettings settings, WebhookSelfTest selfTest) {
        this.lookup = lookup;
        this.settings = settings;
        this.selfTest = selfTest;
    }

    @Override
    public HealthCheckResponse call() {
        boolean serves = settings.role() == OperatorSettings.Role.WEBHOOK;
        Optional<String> reason = serves ? selfTest.failure().or(lookup::notReady) : Optional.empty();
        HealthCheckResponseBuilder response =
                HealthCheckResponse.named("injection").status(reason.isEmpty());
        reason.ifPresent(text -> response.withData("reason", text));
        return response.build();
    }
}
