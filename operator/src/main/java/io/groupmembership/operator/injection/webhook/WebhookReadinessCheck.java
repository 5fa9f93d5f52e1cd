package io.groupmembership.operator.injection.webhook;

import io.groupmembership.operator.settings.OperatorSettings;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/** A webhook is ready once it can decide, and should get no requests before. Always ready in other roles. */
@Readiness
@ApplicationScoped
class WebhookReadinessCheck implements HealthCheck {
    private final AdmissionLookup lookup;
    private final OperatorSettings settings;

    WebhookReadinessCheck(AdmissionLookup lookup, OperatorSettings settings) {
        this.lookup = lookup;
        this.settings = settings;
    }

    @Override
    public HealthCheckResponse call() {
        boolean serves = settings.role() == OperatorSettings.Role.WEBHOOK;
        Optional<String> reason = serves ? lookup.notReady() : Optional.empty();
        HealthCheckResponseBuilder response =
                HealthCheckResponse.named("injection").status(reason.isEmpty());
        reason.ifPresent(text -> response.withData("reason", text));
        return response.build();
    }
}
