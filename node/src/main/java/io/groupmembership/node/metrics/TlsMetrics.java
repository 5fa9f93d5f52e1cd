package io.groupmembership.node.metrics;

import io.groupmembership.node.tls.NodeTls;
import io.groupmembership.protocol.tls.ReloadingTls;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Optional;

/** Metrics of this node's certificates; absent if it has none. */
@Singleton
class TlsMetrics implements MeterBinder {
    private final NodeTls tls;

    TlsMetrics(NodeTls tls) {
        this.tls = tls;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        tls.reloading().ifPresent(reloading -> bind(registry, reloading));
    }

    private static void bind(MeterRegistry registry, ReloadingTls reloading) {
        Gauge.builder("gm.tls.certificate.expiry", reloading, from -> seconds(from.expiry()))
                .description("When this node's certificate expires, since 1970")
                .baseUnit("seconds")
                .register(registry);
        Gauge.builder("gm.tls.certificate.start", reloading, from -> seconds(from.start()))
                .description("When this node's certificate becomes valid, since 1970")
                .baseUnit("seconds")
                .register(registry);
        FunctionCounter.builder("gm.tls.reload.failures", reloading, ReloadingTls::failures)
                .description("Failed attempts to load new certificates")
                .register(registry);
    }

    private static double seconds(Optional<Instant> time) {
        return time.map(instant -> (double) instant.getEpochSecond()).orElse(Double.NaN);
    }
}
