package io.groupmembership.node.metrics;

import io.groupmembership.node.http.HttpMemory;
import io.groupmembership.node.http.Quota;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;

/** How much of its memory for clients the node uses. */
@Singleton
class HttpMetrics implements MeterBinder {
    private final HttpMemory memory;

    HttpMetrics(HttpMemory memory) {
        this.memory = memory;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        memory.byName().forEach((use, quota) -> {
            Gauge.builder("gm.http.memory.used", quota, Quota::used)
                    .description("Memory that clients use")
                    .tag("use", use)
                    .baseUnit("bytes")
                    .register(registry);
            Gauge.builder("gm.http.memory.limit", quota, Quota::limit)
                    .description("Memory that clients may use")
                    .tag("use", use)
                    .baseUnit("bytes")
                    .register(registry);
        });
    }
}
