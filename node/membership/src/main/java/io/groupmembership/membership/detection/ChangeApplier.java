package io.groupmembership.membership.detection;

import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.PendingChanges.Changes;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.LongConsumer;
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
    private boolean isApplying;

    /** What remains of {@link #taken}, in order. Each step gets the current time. */
    private final Queue<Iterator<LongConsumer>> steps = new ArrayDeque<>();

    public ChangeApplier(NodeMonitor monitor, PingViewNumbers groups, LastChangeIndex lastChanges) {
        this.monitor = monitor;
        this.groups = groups;
        this.lastChanges = lastChanges;
    }

    /**
     * Applies changes.
     *
     * @param maxSteps the limit on members and groups to handle now; new policies may take as many again
     * @return whether some are left for the next pass
     */
    public boolean apply(PendingChanges pending, int maxSteps, LongSupplier clock) {
        pending.moveLastChangesTo(lastChanges);
        if (!isApplying) {
            begin(pending.take());
        }
        // not the start of the pass: the state may have changed after it, and a change counts from when it was applied
        long nowNanos = clock.getAsLong();
        for (int done = 0; done < maxSteps && hasStep(); done++) {
            steps.element().next().accept(nowNanos);
        }
        // after the members, because those that were assigned before a new policy still have the earlier one
        isApplying = hasStep() || monitor.applyPolicies(maxSteps);
        if (!isApplying) {
            // after everything that was applied before them, because they start this node's own lease
            taken.nonces().forEach(monitor::onBeatApplied);
            taken = Changes.NONE;
        }
        return isApplying;
    }

    private void begin(Changes changes) {
        taken = changes;
        isApplying = true;
        if (!liveNodes.equals(changes.liveNodes())) {
            liveNodes = changes.liveNodes();
            monitor.setNodes(liveNodes);
        }
        addSteps(changes.fingerprints(), monitor::updateFingerprint);
        if (changes.replacesAll()) {
            steps.add(List.<LongConsumer>of(nowNanos -> monitor.reconcile(present(changes), nowNanos))
                    .iterator());
        }
        addSteps(changes.views(), (group, view, _) -> groups.update(group, view));
        // before the members, because one that is taken over may have a longer lease from the previous policy
        addSteps(changes.policies(), monitor::onPolicyChanged);
        addSteps(
                changes.updates(),
                (incarnation, update, nowNanos) -> update.ifPresentOrElse(
                        member -> monitor(member, nowNanos), () -> monitor.stopMonitoring(incarnation)));
    }

    private interface Step<K, V> {
        void apply(K key, V value, long nowNanos);
    }

    private <K, V> void addSteps(Map<K, V> changes, Step<K, V> step) {
        if (!changes.isEmpty()) {
            steps.add(changes.entrySet().stream()
                    .<LongConsumer>map(change -> nowNanos -> step.apply(change.getKey(), change.getValue(), nowNanos))
                    .iterator());
        }
    }

    private boolean hasStep() {
        while (!steps.isEmpty() && !steps.element().hasNext()) {
            steps.remove();
        }
        return !steps.isEmpty();
    }

    private static List<MonitoredMember> present(Changes changes) {
        return changes.updates().values().stream().flatMap(Optional::stream).toList();
    }

    private void monitor(MonitoredMember member, long nowNanos) {
        var _ = monitor.onAssigned(member, nowNanos);
        groups.update(member.group(), member.view());
    }
}
