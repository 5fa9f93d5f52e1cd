package io.groupmembership.node.monitor;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.LastChangeIndex;
import io.groupmembership.membership.detection.MonitoredMember;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Changes that the event loop has not applied yet. They come from the thread that applies the replicated state.
 *
 * <p>The size is bounded by the number of members and groups, not by the number of calls: only the newest change of
 * each incarnation is kept, and one view number and one policy for each group. The loop takes the whole map in one
 * step, so callers wait at most for that step or for each other.
 */
final class PendingChanges {
    /**
     * The changes since the last call.
     *
     * @param replacesAll whether to drop every incarnation that is not in {@code updates}
     * @param updates by incarnation; empty for members to drop
     * @param fingerprints by incarnation; they count before the wishes, whose own fingerprints are never older
     * @param policies the new policies of groups
     * @param nonces the nonces of this node's own applied beats, which count after all of the wishes
     * @param liveNodes all live nodes
     */
    record Changes(
            boolean replacesAll,
            Map<Long, Optional<MonitoredMember>> updates,
            Map<Long, Long> fingerprints,
            Map<GroupKey, Long> views,
            Map<GroupKey, GroupPolicy> policies,
            List<Long> nonces,
            List<NodeRecord> liveNodes) {
        static final Changes NONE = new Changes(false, Map.of(), Map.of(), Map.of(), Map.of(), List.of(), List.of());
    }

    private static final int MAX_NONCES = 64;

    private final ReentrantLock lock = new ReentrantLock();
    private boolean replacesAll;
    private Map<Long, Optional<MonitoredMember>> updates = new LinkedHashMap<>();
    private Map<Long, Long> fingerprints = new LinkedHashMap<>();
    private Map<GroupKey, Long> views = new LinkedHashMap<>();
    private Map<GroupKey, GroupPolicy> policies = new LinkedHashMap<>();
    private List<Long> nonces = new ArrayList<>();
    private List<NodeRecord> liveNodes = List.of();
    private final LastChangeIndex lastChanges = new LastChangeIndex();
    private boolean closed;

    void monitor(MonitoredMember member) {
        putUpdate(member.incarnation(), Optional.of(member));
    }

    void forget(long incarnation) {
        putUpdate(incarnation, Optional.empty());
    }

    private void putUpdate(long incarnation, Optional<MonitoredMember> update) {
        lock.lock();
        try {
            if (!closed) {
                updates.put(incarnation, update);
            }
        } finally {
            lock.unlock();
        }
    }

    void retainOnly(Collection<MonitoredMember> members) {
        // built outside the lock, so that the loop need not wait for all members of a snapshot
        Map<Long, Optional<MonitoredMember>> retained = LinkedHashMap.newLinkedHashMap(members.size());
        for (MonitoredMember member : members) {
            retained.put(member.incarnation(), Optional.of(member));
        }
        lock.lock();
        try {
            if (!closed) {
                replacesAll = true;
                updates = retained;
                views = new LinkedHashMap<>();
                policies = new LinkedHashMap<>();
            }
        } finally {
            lock.unlock();
        }
    }

    void onViewChanged(GroupKey group, long view) {
        lock.lock();
        try {
            if (!closed) {
                views.put(group, view);
            }
        } finally {
            lock.unlock();
        }
    }

    void onOwnStateChanged(Set<Long> incarnations, long position) {
        lock.lock();
        try {
            incarnations.forEach(incarnation -> lastChanges.add(incarnation, position));
        } finally {
            lock.unlock();
        }
    }

    void onFingerprintChanged(long incarnation, long fingerprint) {
        lock.lock();
        try {
            if (!closed) {
                fingerprints.put(incarnation, fingerprint);
                updates.computeIfPresent(
                        incarnation, (_, update) -> update.map(one -> one.withFingerprint(fingerprint)));
            }
        } finally {
            lock.unlock();
        }
    }

    void moveLastChangesTo(LastChangeIndex target) {
        lock.lock();
        try {
            lastChanges.drainTo(target);
        } finally {
            lock.unlock();
        }
    }

    void onPolicyChanged(GroupKey group, GroupPolicy policy) {
        lock.lock();
        try {
            if (!closed) {
                policies.put(group, policy);
            }
        } finally {
            lock.unlock();
        }
    }

    /** A beat of this node was applied. The oldest ones are dropped if the loop does not take them. */
    void onBeatApplied(long nonce) {
        lock.lock();
        try {
            if (!closed) {
                nonces.add(nonce);
                if (nonces.size() > MAX_NONCES) {
                    nonces.removeFirst();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    void setLiveNodes(List<NodeRecord> live) {
        lock.lock();
        try {
            liveNodes = live;
        } finally {
            lock.unlock();
        }
    }

    /** Removes and returns all changes. The returned object does not change afterwards. */
    Changes take() {
        lock.lock();
        try {
            if (!replacesAll
                    && updates.isEmpty()
                    && fingerprints.isEmpty()
                    && views.isEmpty()
                    && policies.isEmpty()
                    && nonces.isEmpty()) {
                return new Changes(false, Map.of(), Map.of(), Map.of(), Map.of(), List.of(), liveNodes);
            }
            Changes taken = new Changes(replacesAll, updates, fingerprints, views, policies, nonces, liveNodes);
            replacesAll = false;
            fingerprints = new LinkedHashMap<>();
            updates = new LinkedHashMap<>();
            views = new LinkedHashMap<>();
            policies = new LinkedHashMap<>();
            nonces = new ArrayList<>();
            return taken;
        } finally {
            lock.unlock();
        }
    }

    /** Drops all further changes, because the loop has ended. */
    void close() {
        lock.lock();
        try {
            closed = true;
            updates = new LinkedHashMap<>();
            views = new LinkedHashMap<>();
            policies = new LinkedHashMap<>();
        } finally {
            lock.unlock();
        }
    }
}
