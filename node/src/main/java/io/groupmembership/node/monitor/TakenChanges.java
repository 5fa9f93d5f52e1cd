package io.groupmembership.node.monitor;

import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.LastChangeIndex;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeMonitor;
import io.groupmembership.node.monitor.PendingChanges.Changes;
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
final class TakenChanges {
    private final NodeMonitor monitor;
    private final ViewNumbers groups;
    private final LastChangeIndex concerns;
    private List<NodeRecord> liveNodes = List.of();
    private Changes taken = Changes.NONE;
    private Iterator<Map.Entry<Long, Optional<MonitoredMember>>> inHand = Collections.emptyIterator();

    TakenChanges(NodeMonitor monitor, ViewNumbers groups, LastChangeIndex concerns) {
        this.monitor = monitor;
        this.groups = groups;
        this.concerns = concerns;
    }

    /**
     * Applies changes.
     *
     * @param most the limit on members to handle now
     * @return whether some are left for the next pass
     */
    boolean apply(PendingChanges pending, int most, LongSupplier clock) {
        pending.moveConcernsTo(concerns);
        if (!inHand.hasNext()) {
            taken = pending.take();
        }
        // not the start of the pass: the state may have changed after it, and a change counts from when it was applied
        long nowNanos = clock.getAsLong();
        if (!inHand.hasNext()) {
            if (!liveNodes.equals(taken.liveNodes())) {
                liveNodes = taken.liveNodes();
                monitor.setNodes(liveNodes);
            }
            taken.fingerprints()
                    .forEach((incarnation, value) -> monitor.updateFingerprint(incarnation, value, nowNanos));
            if (taken.onlyThese()) {
                monitor.reconcile(present(taken), nowNanos);
            }
            taken.views().forEach(groups::changed);
            followPolicies(nowNanos);
            inHand = taken.wishes().entrySet().iterator();
        }
        for (int done = 0; done < most && inHand.hasNext(); done++) {
            Map.Entry<Long, Optional<MonitoredMember>> wish = inHand.next();
            wish.getValue()
                    .ifPresentOrElse(member -> monitor(member, nowNanos), () -> monitor.stopMonitoring(wish.getKey()));
        }
        if (inHand.hasNext()) {
            return true;
        }
        followPolicies(nowNanos);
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
    private void followPolicies(long nowNanos) {
        taken.policies().forEach((group, policy) -> monitor.onPolicyChanged(group, policy, nowNanos));
    }

    private static List<MonitoredMember> present(Changes changes) {
        return changes.wishes().values().stream().flatMap(Optional::stream).toList();
    }

    private void monitor(MonitoredMember member, long nowNanos) {
        var _ = monitor.onAssigned(member, nowNanos);
        groups.changed(member.group(), member.view());
    }
}
