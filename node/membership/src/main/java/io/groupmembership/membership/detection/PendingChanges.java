package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.NodeRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Changes that the event loop has not applied yet. They come from the thread that applies the replicated state.
 *
 * <p>The size is bounded by the number of members and groups, not by the number of calls: only the newest change of
 * each incarnation is kept, and one view number and one policy for each group. The loop takes the whole map in one
 * step, so callers wait at most for that step or for each other.
 */
public final class PendingChanges implements MonitorUpdates {
    /**
     * The changes since the last {@link #take}.
     *
     * @param replacesAll whether to drop every incarnation that is not in {@code updates}
     * @param updates by incarnation; empty for members to drop
     * @param fingerprints by incarnation; they are applied before the updates, whose own fingerprints are never older
     * @param policies the new policies of groups
     * @param nonces the nonces of this node's own applied beats, which are applied after all of the updates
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

    private boolean replacesAll;
    private Map<Long, Optional<MonitoredMember>> updates = new LinkedHashMap<>();
    private Map<Long, Long> fingerprints = new LinkedHashMap<>();
    private Map<GroupKey, Long> views = new LinkedHashMap<>();
    private Map<GroupKey, GroupPolicy> policies = new LinkedHashMap<>();
    private List<Long> nonces = new ArrayList<>();
    private List<NodeRecord> liveNodes = List.of();
    private final LastChangeIndex lastChanges = new LastChangeIndex();
    private boolean closed;

    @Override
    public void monitor(MonitoredMember member) {
        putUpdate(member.incarnation(), Optional.of(member));
    }

    @Override
    public void forget(long incarnation) {
        putUpdate(incarnation, Optional.empty());
    }

    private synchronized void putUpdate(long incarnation, Optional<MonitoredMember> update) {
        if (!closed) {
            updates.put(incarnation, update);
        }
    }

    @Override
    public void retainOnly(Collection<MonitoredMember> members) {
        // built outside the lock, so that the loop need not wait for all members of a snapshot
        Map<Long, Optional<MonitoredMember>> retained = LinkedHashMap.newLinkedHashMap(members.size());
        for (MonitoredMember member : members) {
            retained.put(member.incarnation(), Optional.of(member));
        }
        synchronized (this) {
            if (!closed) {
                replacesAll = true;
                updates = retained;
                views = new LinkedHashMap<>();
                policies = new LinkedHashMap<>();
            }
        }
    }

    @Override
    public synchronized void onViewChanged(GroupKey group, long view) {
        if (!closed) {
            views.put(group, view);
        }
    }

    @Override
    public synchronized void onOwnStateChanged(Set<Long> incarnations, long position) {
        incarnations.forEach(incarnation -> lastChanges.add(incarnation, position));
    }

    @Override
    public synchronized void onFingerprintChanged(long incarnation, long fingerprint) {
        if (!closed) {
            fingerprints.put(incarnation, fingerprint);
            updates.computeIfPresent(incarnation, (_, update) -> update.map(one -> one.withFingerprint(fingerprint)));
        }
    }

    synchronized void moveLastChangesTo(LastChangeIndex target) {
        lastChanges.drainTo(target);
    }

    @Override
    public synchronized void onPolicyChanged(GroupKey group, GroupPolicy policy) {
        if (!closed) {
            policies.put(group, policy);
        }
    }

    /** Records that a beat of this node was applied. The oldest ones are dropped if the loop does not take them. */
    @Override
    public synchronized void onBeatApplied(long nonce) {
        if (!closed) {
            nonces.add(nonce);
            if (nonces.size() > MAX_NONCES) {
                nonces.removeFirst();
            }
        }
    }

    @Override
    public synchronized void setLiveNodes(List<NodeRecord> live) {
        liveNodes = live;
    }

    /** Removes and returns all changes. The returned object does not change afterwards. */
    synchronized Changes take() {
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
    }

    /** Drops all further changes, because the loop has ended. */
    public synchronized void close() {
        closed = true;
        updates = new LinkedHashMap<>();
        views = new LinkedHashMap<>();
        policies = new LinkedHashMap<>();
    }
}
