package io.groupmembership.operator;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.javaoperatorsdk.operator.api.reconciler.RetryInfo;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Exports whether this controller leads, and how many of its reconciles succeed and fail. */
final class ControllerMetrics implements Metrics {
    private final MeterRegistry registry;
    private final LongAdder done = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile boolean leading;

    ControllerMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Registers the meters. Only controllers call this, because a webhook never leads. */
    void register() {
        Gauge.builder("gm.operator.is.leader", this, metrics -> metrics.leading ? 1 : 0)
                .description("1 on the operator that leads, 0 on those that stand by")
                .register(registry);
        registerCounter("done", done);
        registerCounter("failed", failed);
    }

    private void registerCounter(String outcome, LongAdder reconciles) {
        FunctionCounter.builder("gm.operator.reconciles", reconciles, LongAdder::sum)
                .description("Reconciles of clusters")
                .tag("outcome", outcome)
                .register(registry);
    }

    /** Records that this controller leads, which stays true until the process ends. */
    void onLeadAcquired() {
        leading = true;
    }

    @Override
    public void reconciliationSucceeded(HasMetadata resource, Map<String, Object> metadata) {
        done.increment();
    }

    @Override
    public void reconciliationFailed(
            HasMetadata resource, @Nullable RetryInfo retry, Exception failure, Map<String, Object> metadata) {
        failed.increment();
    }
}
