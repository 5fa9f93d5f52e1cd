package io.groupmembership.membership.detection;

import java.util.Collection;
import java.util.Optional;
import java.util.TreeSet;

/** The other live nodes, which may take over a member. Only their probe results count. */
final class LivePeers {
    private final String nodeId;
    private final TreeSet<String> others = new TreeSet<>();

    LivePeers(String nodeId) {
        this.nodeId = nodeId;
    }

    /**
     * Replaces the set of nodes.
     *
     * @param live all live nodes, with or without this one
     */
    void set(Collection<String> live) {
        others.clear();
        others.addAll(live);
        others.remove(nodeId);
    }

    boolean isEmpty() {
        return others.isEmpty();
    }

    /** Returns the first live peer that has reached the member. */
    Optional<String> firstToReach(PeerProbeResults results) {
        return results.reachedBy(others);
    }

    /** Returns whether all live peers tried and failed to reach the member. */
    boolean allFailed(PeerProbeResults results) {
        return others.stream().allMatch(results::failed);
    }
}
