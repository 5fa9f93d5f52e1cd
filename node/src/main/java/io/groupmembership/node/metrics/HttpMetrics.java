package io.groupmembership.node.metrics;

import io.groupmembership.node.http.connection.ConnectionLimiter;
import io.groupmembership.node.http.memory.HttpMemory;
import io.groupmembership.node.http.memory.Quota;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;

/** How much of its memory for clients the node uses, and how many of them wait. */
@Singleton
class HttpMetrics implements MeterBinder {
    private final HttpMemory memory;
    private final ConnectionLimiter connections;

    HttpMetrics(HttpMemory memory, ConnectionLimiter connections) {
        this.connections = connections;
        this.memory = memory;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("gm.tls.handshakes.waiting", connections, ConnectionLimiter::waitingHandshakes)
                .description("New connections that wait because the node is busy")
                .register(registry);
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
