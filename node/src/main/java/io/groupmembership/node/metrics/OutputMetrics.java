package io.groupmembership.node.metrics;

import io.groupmembership.node.output.QueuedOutput;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;
import java.util.function.ToDoubleFunction;

/** Counts the log lines that a blocked or failing output has cost. */
@Singleton
class OutputMetrics implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry registry) {
        count(registry, "audit", QueuedOutput::droppedAudit);
        count(registry, "other", QueuedOutput::droppedOther);
    }

    private static void count(MeterRegistry registry, String kind, ToDoubleFunction<QueuedOutput> dropped) {
        FunctionCounter.builder("gm.log.lines.dropped", QueuedOutput.STANDARD, dropped)
                .description("Log lines that were dropped because the output was blocked or failed")
                .tag("kind", kind)
                .register(registry);
    }
}
