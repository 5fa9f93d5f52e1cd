package io.groupmembership.operator.group.queue;

import io.groupmembership.operator.kubernetes.ClusterKey;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The metrics of one cluster's mirror. */
public final class MirrorMetrics implements AutoCloseable {
    private final MeterRegistry registry;
    private final Tags tags;
    private final List<Meter> meters = new ArrayList<>();

    public MirrorMetrics(MeterRegistry registry, ClusterKey cluster) {
        this.registry = registry;
        this.tags = Tags.of("cluster", cluster.toString());
    }

    /** Counts an attempted write to Kubernetes or to the nodes. */
    public void countWrite(String kind, boolean succeeded) {
        registry.counter("gm.mirror.writes", tags.and("kind", kind, "outcome", succeeded ? "done" : "failed"))
                .increment();
    }

    /** Carries out a write and counts it. */
    public <T> T runAndCount(String kind, Supplier<T> write) {
        boolean succeeded = false;
        try {
            T result = write.get();
            succeeded = true;
            return result;
        } finally {
            countWrite(kind, succeeded);
        }
    }

    public void registerQueueLength(String kind, IntSupplier count) {
        track(Gauge.builder("gm.mirror.waiting", count::getAsInt)
                .description("Objects that wait to be written")
                .tags(tags.and("kind", kind))
                .register(registry));
    }

    public void registerGauge(String name, String description, IntSupplier count) {
        track(Gauge.builder(name, count::getAsInt)
                .description(description)
                .tags(tags)
                .register(registry));
    }

    public void registerReconnects(LongSupplier count) {
        track(FunctionCounter.builder("gm.mirror.reconnects", count, LongSupplier::getAsLong)
                .description("Event streams from nodes that ended and were reopened")
                .tags(tags)
                .register(registry));
    }

    private synchronized void track(Meter meter) {
        meters.add(meter);
    }

    @Override
    public synchronized void close() {
        meters.forEach(registry::remove);
        meters.clear();
    }
}
