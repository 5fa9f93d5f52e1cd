package io.groupmembership.node.metrics;

import io.groupmembership.membership.state.NamespaceUsageReader;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.schedule.PeriodicJobs;
import io.groupmembership.protocol.NamespaceLimit;
import io.groupmembership.protocol.api.Namespaces;
import io.groupmembership.protocol.api.Namespaces.Usage;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.stream.Stream;

/** The use and the limits of the namespaces that are nearest to a limit: their own, or else that of the cluster. */
@Singleton
class NamespaceMetrics implements MeterBinder {
    static final int MAX_NAMESPACES = 100;

    private static final long PERIOD_SECONDS = 5;

    private final Replica replica;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("gm-namespace-metrics").factory());

    NamespaceMetrics(Replica replica) {
        this.replica = replica;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        MultiGauge used = MultiGauge.builder("gm.namespace.used")
                .description("How much a namespace uses")
                .register(registry);
        MultiGauge max = MultiGauge.builder("gm.namespace.max")
                .description("A limit of a namespace; what exceeds it is refused")
                .register(registry);
        Runnable refresh = () -> {
            List<Usage> fullest = fullest();
            used.register(rows(fullest, Usage::used), true);
            max.register(rows(fullest, Usage::limits), true);
        };
        PeriodicJobs.schedule(thread, Duration.ofSeconds(PERIOD_SECONDS), refresh);
    }

    /** Returns the namespaces nearest to a limit. Reads page by page, so that entries are applied in between. */
    private List<Usage> fullest() {
        List<Usage> fullest = List.of();
        for (String next = ""; next != null; ) {
            String after = next;
            Namespaces page = replica.read(state -> new NamespaceUsageReader(state).page(after));
            fullest = Stream.concat(fullest.stream(), page.namespaces().stream())
                    .map(namespace -> Map.entry(namespace, share(namespace)))
                    .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                    .limit(MAX_NAMESPACES)
                    .map(Map.Entry::getKey)
                    .toList();
            next = page.next();
        }
        return fullest;
    }

    private static double share(Usage namespace) {
        return Arrays.stream(NamespaceLimit.values())
                .mapToDouble(limit -> (double) namespace.used().getOrDefault(limit.word(), 0L)
                        / Math.max(1, namespace.limits().getOrDefault(limit.word(), limit.ofCluster())))
                .max()
                .orElse(0);
    }

    private static List<MultiGauge.Row<?>> rows(List<Usage> namespaces, Function<Usage, Map<String, Long>> values) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        for (Usage namespace : namespaces) {
            // not "namespace", which Prometheus sets to that of the node's pod
            Tags tags = Tags.of("name", namespace.namespace());
            values.apply(namespace)
                    .forEach((limit, value) -> rows.add(MultiGauge.Row.of(tags.and("limit", limit), value)));
        }
        return rows;
    }

    @PreDestroy
    void stop() {
        thread.shutdownNow();
    }
}
