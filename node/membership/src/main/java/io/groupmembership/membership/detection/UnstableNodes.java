package io.groupmembership.membership.detection;

import io.groupmembership.membership.NodeRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the nodes whose seats are about to move, or have just moved. Meanwhile the loss of another node can cost a
 * member two of its three seats, so planned changes wait. Not thread-safe.
 */
public final class UnstableNodes {
    /**
     * How long a node is unstable after a change. In that time the new holder of a seat confirms its member, and waits
     * for the leases that the old holder granted.
     */
    private static final long STABLE_AFTER_NANOS = 6_000_000_000L;

    private record NodeStatus(boolean live, int liveness, long bootId) {}

    private record Observation(NodeStatus status, long sinceNanos) {}

    private final Map<String, Observation> observations = new HashMap<>();

    /**
     * Call this regularly. Returns the nodes that came or went less than 6 s ago, and those that are live without being
     * configured, or the reverse.
     */
    public List<String> observe(List<NodeRecord> nodes, Set<String> configured, long nowNanos) {
        for (NodeRecord node : nodes) {
            Observation now = new Observation(new NodeStatus(node.live(), node.liveness(), node.bootId()), nowNanos);
            observations.merge(
                    node.nodeId(), now, (before, _) -> before.status().equals(now.status()) ? before : now);
        }
        return observations.entrySet().stream()
                .filter(node -> node.getValue().status().live() != configured.contains(node.getKey())
                        || nowNanos - node.getValue().sinceNanos() < STABLE_AFTER_NANOS)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
