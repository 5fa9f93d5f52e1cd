package io.groupmembership.membership.detection;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The results of other nodes' probes of a silent member, since it last answered this node. */
final class PeerProbeResults {
    record TimedResult(boolean reached, long atNanos) {}

    private @Nullable Map<String, TimedResult> results;

    void add(String nodeId, boolean reached, long nowNanos) {
        Map<String, TimedResult> known = results;
        if (known == null) {
            known = LinkedHashMap.newLinkedHashMap(4);
            results = known;
        }
        known.put(nodeId, new TimedResult(reached, nowNanos));
    }

    void clear() {
        results = null;
    }

    Map<String, TimedResult> all() {
        return results == null ? Map.of() : results;
    }

    /** Returns the first of these nodes that has reached the member. */
    Optional<String> reachedBy(Set<String> nodeIds) {
        if (results != null) {
            for (Map.Entry<String, TimedResult> result : results.entrySet()) {
                if (result.getValue().reached() && nodeIds.contains(result.getKey())) {
                    return Optional.of(result.getKey());
                }
            }
        }
        return Optional.empty();
    }

    boolean failed(String nodeId) {
        TimedResult result = all().get(nodeId);
        return result != null && !result.reached();
    }
}
