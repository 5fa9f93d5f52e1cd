package io.groupmembership.operator;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.config.MeterFilter;
import jakarta.inject.Singleton;
import java.util.Set;

/** Keeps the webhook's callers from creating series: Quarkus may label a request with any method and any path. */
@Singleton
class HttpLabelFilter implements MeterFilter {
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");
    private static final Set<String> URIS = Set.of("/mutate", "/mutate/self-test", "NOT_FOUND");

    @Override
    public Meter.Id map(Meter.Id id) {
        return id.getName().startsWith("http.server.")
                ? restrict(restrict(id, "method", METHODS, "OTHER"), "uri", URIS, "UNKNOWN")
                : id;
    }

    private static Meter.Id restrict(Meter.Id id, String label, Set<String> known, String otherwise) {
        String value = id.getTag(label);
        return value == null || known.contains(value) ? id : id.withTag(Tag.of(label, otherwise));
    }
}
