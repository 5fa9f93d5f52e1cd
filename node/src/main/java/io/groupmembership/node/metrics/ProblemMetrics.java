package io.groupmembership.node.metrics;

import io.groupmembership.node.recent.GroupProblemTracker;
import io.groupmembership.node.schedule.PeriodicJobs;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Metrics of the worst problems of groups. Its regular scan also lets {@link GroupProblemTracker} notice when they
 * begin and end.
 */
@Singleton
class ProblemMetrics implements MeterBinder {

    private static final int MAX_SERIES = 100;
    private static final long PERIOD_SECONDS = 2;

    private final GroupProblemTracker problems;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("gm-problem-metrics").factory());

    ProblemMetrics(GroupProblemTracker problems) {
        this.problems = problems;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        MultiGauge ages = MultiGauge.builder("gm.group.problem.seconds")
                .description("How long a group has had a problem with its lead or its shards; the worst 100")
                .register(registry);
        PeriodicJobs.schedule(thread, Duration.ofSeconds(PERIOD_SECONDS), () -> refresh(ages));
    }

    private void refresh(MultiGauge ages) {
        ages.register(
                problems.all().stream()
                        .limit(MAX_SERIES)
                        .map(ProblemMetrics::row)
                        .toList(),
                true);
    }

    private static MultiGauge.Row<Number> row(GroupProblem one) {
        // not "severity", which alerts set
        Tags tags =
                Tags.of("group", one.namespace() + "/" + one.group(), "reason", one.reason(), "level", one.severity());
        return MultiGauge.Row.of(tags, Instant.parse(one.since()).until(Instant.now(), ChronoUnit.SECONDS));
    }

    @PreDestroy
    void stop() {
        thread.shutdownNow();
    }
}
