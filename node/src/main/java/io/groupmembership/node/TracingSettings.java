package io.groupmembership.node;

import io.groupmembership.node.identity.InvalidSetupException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** Makes Quarkus send a trace of each request to the collector that {@code gm.traces} names. */
final class TracingSettings {
    private TracingSettings() {}

    /**
     * Returns Quarkus' settings for a collector.
     *
     * @param collector a URL as in {@code http://collector:4318}
     * @param attributes the OpenTelemetry resource attributes that the user has set
     * @throws InvalidSetupException if it is not a URL
     */
    static Map<String, String> forCollector(String collector, String nodeId, Optional<String> attributes) {
        URI url;
        try {
            url = URI.create(collector.strip());
        } catch (IllegalArgumentException e) {
            throw invalidUrl(collector);
        }
        boolean http = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
        if (!http || url.getHost() == null) {
            throw invalidUrl(collector);
        }
        return Map.of(
                "quarkus.otel.sdk.disabled",
                "false",
                "quarkus.otel.exporter.otlp.endpoint",
                url.toString(),
                "quarkus.otel.resource.attributes",
                "service.instance.id=" + nodeId
                        + attributes
                                .filter(text -> !text.isBlank())
                                .map(text -> "," + text)
                                .orElse(""));
    }

    private static InvalidSetupException invalidUrl(String collector) {
        return new InvalidSetupException(
                "gm.traces must be a URL, as in http://collector:4318, not '" + collector + "'");
    }
}
