package io.groupmembership.node;

import io.groupmembership.node.identity.IdentityException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** Sends a trace of each request to a collector, if {@code gm.traces} names one. Quarkus creates and sends them. */
final class Traces {
    private Traces() {}

    /**
     * Quarkus' settings for a collector.
     *
     * @param collector a URL as in {@code http://collector:4318}
     * @param attributes of the resource, as the user has set them
     * @throws IdentityException if it is not a URL
     */
    static Map<String, String> settings(String collector, String nodeId, Optional<String> attributes) {
        URI url;
        try {
            url = URI.create(collector.strip());
        } catch (IllegalArgumentException e) {
            throw wrong(collector);
        }
        boolean http = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
        if (!http || url.getHost() == null) {
            throw wrong(collector);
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

    private static IdentityException wrong(String collector) {
        return new IdentityException("gm.traces must be a URL, as in http://collector:4318, not '" + collector + "'");
    }
}
