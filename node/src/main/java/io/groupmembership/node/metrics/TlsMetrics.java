package io.groupmembership.node.metrics;

import io.groupmembership.node.tls.NodeCertificates;
import io.groupmembership.node.tls.NodeTls;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;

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

    private static void bind(MeterRegistry registry, NodeCertificates reloading) {
        Gauge.builder(
                        "gm.tls.certificate.expiry",
                        reloading,
                        from -> from.life().end().getEpochSecond())
                .description("When this node's certificate expires, since 1970")
                .baseUnit("seconds")
                .register(registry);
        Gauge.builder(
                        "gm.tls.certificate.start",
                        reloading,
                        from -> from.life().start().getEpochSecond())
                .description("When this node's certificate becomes valid, since 1970")
                .baseUnit("seconds")
                .register(registry);
        FunctionCounter.builder("gm.tls.reload.failures", reloading, NodeCertificates::failures)
                .description("Failed attempts to load new certificates")
                .register(registry);
    }
}
