package io.groupmembership.membership.detection;

import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.PendingChanges.Changes;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Applies the changes that the event loop took from {@link PendingChanges} in portions, so that pings don't wait for a
 * burst of a hundred thousand joins. Used only on the event loop.
 */
public final class ChangeApplier {
    private final NodeMonitor monitor;
    private final PingViewNumbers groups;
    private final LastChangeIndex lastChanges;
    private List<NodeRecord> liveNodes = List.of();
    private Changes taken = Changes.NONE;
    private Iterator<Map.Entry<Long, Optional<MonitoredMember>>> remaining = Collections.emptyIterator();

    public ChangeApplier(NodeMonitor monitor, PingViewNumbers groups, LastChangeIndex lastChanges) {
        this.monitor = monitor;
        this.groups = groups;
        this.lastChanges = lastChanges;
    }

    /**
     * Applies changes.
     *
     * @param maxMembers the limit on members to handle now
     * @return whether some are left for the next pass
     */
    public boolean apply(PendingChanges pending, int maxMembers, LongSupplier clock) {
        pending.moveLastChangesTo(lastChanges);
        if (!remaining.hasNext()) {
            taken = pending.take();
        }
        // not the start of the pass: the state may have changed after it, and a change counts from when it was applied
        long nowNanos = clock.getAsLong();
        if (!remaining.hasNext()) {
            if (!liveNodes.equals(taken.liveNodes())) {
                liveNodes = taken.liveNodes();
                monitor.setNodes(liveNodes);
            }
            taken.fingerprints()
                    .forEach((incarnation, value) -> monitor.updateFingerprint(incarnation, value, nowNanos));
            if (taken.replacesAll()) {
                monitor.reconcile(present(taken), nowNanos);
            }
            taken.views().forEach(groups::update);
            applyPolicies(nowNanos);
            remaining = taken.updates().entrySet().iterator();
        }
        for (int done = 0; done < maxMembers && remaining.hasNext(); done++) {
            Map.Entry<Long, Optional<MonitoredMember>> update = remaining.next();
            update.getValue()
                    .ifPresentOrElse(
                            member -> monitor(member, nowNanos), () -> monitor.stopMonitoring(update.getKey()));
        }
        if (remaining.hasNext()) {
            return true;
        }
        applyPolicies(nowNanos);
        // after everything that was applied before them, because they start this node's own lease
        taken.nonces().forEach(monitor::onBeatApplied);
        taken = Changes.NONE;
        return false;
    }

    /**
     * Applies the new policies. Called before the members are handled, because a member that is taken over may have a
     * longer lease from the previous policy; and again afterwards, because members that were assigned earlier still
     * have that policy.
     */
    private void applyPolicies(long nowNanos) {
        taken.policies().forEach((group, policy) -> monitor.onPolicyChanged(group, policy, nowNanos));
    }

    private static List<MonitoredMember> present(Changes changes) {
        return changes.updates().values().stream().flatMap(Optional::stream).toList();
    }

    private void monitor(MonitoredMember member, long nowNanos) {
        var _ = monitor.onAssigned(member, nowNanos);
        groups.update(member.group(), member.view());
    }
}
