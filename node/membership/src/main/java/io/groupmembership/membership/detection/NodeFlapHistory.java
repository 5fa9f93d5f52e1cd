package io.groupmembership.membership.detection;

import io.groupmembership.membership.NodeRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Records when each node came back, as seen in the replicated state. Every node tracks this, so that a new leader
 * recognizes a node that keeps restarting. Not thread-safe.
 */
public final class NodeFlapHistory {
    /** A period in which a node is live, and the times of its last two returns. */
    private record LivePeriod(int liveness, long bootId, OptionalLong lastNanos, OptionalLong previousNanos) {}

    private final Map<String, LivePeriod> periods = new HashMap<>();

    /**
     * Records the nodes that have come back. Call this regularly, but not while the state catches up: old returns would
     * look recent.
     */
    public void observe(List<NodeRecord> nodes, long nowNanos) {
        for (NodeRecord node : nodes) {
            if (node.live() && node.bootId() != 0) {
                observe(node, nowNanos);
            }
        }
    }

    private void observe(NodeRecord node, long nowNanos) {
        LivePeriod before = periods.get(node.nodeId());
        if (before == null) {
            periods.put(
                    node.nodeId(),
                    new LivePeriod(node.liveness(), node.bootId(), OptionalLong.empty(), OptionalLong.empty()));
        } else if (before.liveness() != node.liveness() || before.bootId() != node.bootId()) {
            periods.put(
                    node.nodeId(),
                    new LivePeriod(node.liveness(), node.bootId(), OptionalLong.of(nowNanos), before.lastNanos()));
        }
    }

    /** Returns whether a node has come back twice in the period that ends now. */
    boolean hasReturnedTwiceWithin(String nodeId, long periodNanos, long nowNanos) {
        LivePeriod period = periods.get(nodeId);
        return period != null
                && period.previousNanos().isPresent()
                && nowNanos - period.previousNanos().getAsLong() < periodNanos;
    }
}
