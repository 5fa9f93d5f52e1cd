package io.groupmembership.node.metrics;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.schedule.PeriodicJobs;
import io.groupmembership.protocol.api.ShardTable;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Metrics of the shards of each group that has some. Every node reports the whole cluster: take the maximum over the
 * nodes.
 */
@Singleton
class ShardMetrics implements MeterBinder {
    private static final long PERIOD_SECONDS = 5;

    private final Replica replica;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofVirtual().name("gm-shard-metrics").factory());

    ShardMetrics(Replica replica) {
        this.replica = replica;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        MultiGauge shards = MultiGauge.builder("gm.shards")
                .description("Shards of a group that are held, recalled or free")
                .register(registry);
        MultiGauge problems = MultiGauge.builder("gm.shards.problem")
                .description("1 while shards of a group have no owner, or don't move")
                .register(registry);
        PeriodicJobs.schedule(thread, Duration.ofSeconds(PERIOD_SECONDS), () -> refresh(shards, problems));
    }

    private void refresh(MultiGauge shards, MultiGauge problems) {
        List<MultiGauge.Row<?>> counts = new ArrayList<>();
        List<MultiGauge.Row<?>> reasons = new ArrayList<>();
        for (GroupKey group : replica.read(MembershipState::shardedGroups)) {
            ShardTable table = replica.read(state -> state.shardSummary(group))
                    .orElse(ShardSummary.NONE)
                    .describe(System.currentTimeMillis(), null);
            // not "namespace", which Prometheus sets to that of the node's pod
            Tags tags = Tags.of("group", group.namespace() + "/" + group.name());
            counts.add(MultiGauge.Row.of(tags.and("state", "held"), table.owned() - table.moving()));
            counts.add(MultiGauge.Row.of(tags.and("state", "recalled"), table.moving()));
            counts.add(MultiGauge.Row.of(tags.and("state", "free"), table.count() - table.owned()));
            if (table.problem() != null) {
                reasons.add(MultiGauge.Row.of(tags.and("reason", table.problem().reason()), 1));
            }
        }
        shards.register(counts, true);
        problems.register(reasons, true);
    }

    @PreDestroy
    void stop() {
        thread.shutdownNow();
    }
}
