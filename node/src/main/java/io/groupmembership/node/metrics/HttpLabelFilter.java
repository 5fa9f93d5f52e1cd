package io.groupmembership.node.metrics;

import io.groupmembership.node.access.Operations;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.config.MeterFilterReply;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps callers from creating series. Quarkus labels a request with its method as it was sent, and with its own path if
 * it is answered before it reaches a resource.
 */
@Singleton
class HttpLabelFilter implements MeterFilter {
    private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

    /** These are Quarkus's labels for requests without a path of their own. */
    private static final List<String> PLACEHOLDERS = List.of("NOT_FOUND", "REDIRECTION", "UNKNOWN", "root");

    /** Drops Quarkus's summaries of bytes, which cost time at each read and write of a socket. */
    @Override
    public MeterFilterReply accept(Meter.Id id) {
        return id.getName().startsWith("http.server.bytes.") ? MeterFilterReply.DENY : MeterFilterReply.NEUTRAL;
    }

    @Override
    public Meter.Id map(Meter.Id id) {
        String method = id.getTag("method");
        String uri = id.getTag("uri");
        Meter.Id known = method == null || METHODS.contains(method) ? id : id.withTag(Tag.of("method", "OTHER"));
        return uri == null || PLACEHOLDERS.contains(uri) ? known : known.withTag(Tag.of("uri", template(uri)));
    }

    /** Returns the template as the resources spell it. A template matches itself. */
    private static String template(String uri) {
        return Stream.of(Operations.CLIENT_PORT, Operations.ADMIN_PORT)
                .filter(_ -> uri.startsWith("/"))
                .flatMap(port -> METHODS.stream().flatMap(method -> port.match(method, uri).stream()))
                .map(match -> match.operation().path().replace("{key}", "{key:.+}"))
                .findFirst()
                .orElse("UNKNOWN");
    }
}
