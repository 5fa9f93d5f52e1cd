package io.groupmembership.node.metrics;

import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Counts ended memberships by reason. Every node counts those of the whole cluster, so that no count is lost with a
 * node: take the maximum over the nodes, not the sum.
 */
@Singleton
class RemovalMetrics implements MeterBinder, StateListener {
    private final Replica replica;
    private final Map<LeaveReason, Counter> ended = new EnumMap<>(LeaveReason.class);

    /**
     * Whether this node has caught up. A starting node applies its log again, and must not count old removals again.
     * Used only on the thread that applies entries.
     */
    private boolean caughtUp;

    RemovalMetrics(Replica replica) {
        this.replica = replica;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        for (LeaveReason reason : LeaveReason.values()) {
            ended.put(
                    reason,
                    Counter.builder("gm.removals")
                            .description("Ended memberships of the cluster; each node counts all of them")
                            .tag("reason", reason.word())
                            .register(registry));
        }
        replica.addListener(this);
    }

    @Override
    public void onViewChanged(ViewChange change) {
        caughtUp = caughtUp || replica.isReady();
        if (caughtUp) {
            change.left()
                    .forEach(left ->
                            Objects.requireNonNull(ended.get(left.reason())).increment());
        }
    }
}
