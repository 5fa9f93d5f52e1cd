package io.groupmembership.membership.detection;

import io.groupmembership.membership.NodeRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the nodes whose seats are about to move, or have just moved. Meanwhile the loss of another node can cost a member
 * two of its three seats, so planned changes wait. Not thread-safe.
 */
public final class SettlingNodes {
    /** Long enough for the new holder of a seat to confirm, and to wait for the grants of the old one. */
    private static final long SETTLED_NANOS = 6_000_000_000L;

    private record Life(boolean live, int liveness, long bootId) {}

    private record Seen(Life life, long sinceNanos) {}

    private final Map<String, Seen> seen = new HashMap<>();

    /**
     * Call this regularly. Returns the nodes that came or went less than 6 s ago, and those that are live without being
     * configured, or the reverse.
     */
    public List<String> see(List<NodeRecord> nodes, Set<String> configured, long nowNanos) {
        for (NodeRecord node : nodes) {
            Seen now = new Seen(new Life(node.live(), node.liveness(), node.bootId()), nowNanos);
            seen.merge(node.nodeId(), now, (before, _) -> before.life().equals(now.life()) ? before : now);
        }
        return seen.entrySet().stream()
                .filter(node -> node.getValue().life().live() != configured.contains(node.getKey())
                        || nowNanos - node.getValue().sinceNanos() < SETTLED_NANOS)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
