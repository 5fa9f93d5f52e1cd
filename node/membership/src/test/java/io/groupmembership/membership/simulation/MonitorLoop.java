package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.ChangeApplier;
import io.groupmembership.membership.detection.MonitorUpdates;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.PendingChanges;
import io.groupmembership.protocol.lease.OwnState;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Stands for the event loop that passes the changes of the state to a node's monitor, in one life of the process. It
 * applies each change at once, unless {@link Simulation#delaysMonitorUpdates}. Changes then pile up, and are applied in random
 * portions, between which timers run and acks arrive.
 */
final class MonitorLoop implements MonitorUpdates {
    /** The longest sleep of the real loop. */
    private static final long MAX_DELAY_NANOS = 100 * World.MILLI;

    private static final int MAX_PORTION = 3;

    private final Simulation simulation;
    private final Node node;
    private final PendingChanges pending = new PendingChanges();
    private final ChangeApplier applier;
    private final SplittableRandom random;
    private Set<Long> lastChanged = Set.of();
    private boolean isScheduled;
    private boolean hasChanges;

    MonitorLoop(Simulation simulation, Node node, NodeHeartbeats heartbeats) {
        this.simulation = simulation;
        this.node = node;
        applier = new ChangeApplier(heartbeats.monitor, heartbeats.views, heartbeats.lastChanges);
        random = new SplittableRandom(simulation.plan.seed() + simulation.world.now() + node.place);
    }

    /** Whether the monitor has got all changes that the node has applied. */
    boolean isIdle() {
        return !isScheduled;
    }

    /** Applies the rest of the changes that the loop has taken, and then those that it has not. */
    void drain() {
        applier.apply(pending, Integer.MAX_VALUE, node::clockNow);
        applier.apply(pending, Integer.MAX_VALUE, node::clockNow);
    }

    private void wake() {
        if (!simulation.delaysMonitorUpdates) {
            drain();
        } else if (isScheduled) {
            hasChanges = true;
        } else {
            schedulePass();
        }
    }

    private void schedulePass() {
        isScheduled = true;
        long maxNanos = random.nextInt(10) == 0 ? MAX_DELAY_NANOS : 5 * World.MILLI;
        simulation.world.timer(node, simulation.world.now() + random.nextLong(maxNanos), this::pass);
    }

    private void pass() {
        isScheduled = false;
        if (applier.apply(pending, 1 + random.nextInt(MAX_PORTION), node::clockNow)) {
            schedulePass();
        } else if (hasChanges) {
            // they may have come after the loop took the ones that it has just finished
            hasChanges = false;
            schedulePass();
        }
    }

    private MonitoredMember withFingerprintIfSent(MonitoredMember member) {
        boolean isSent = node.sendsFingerprints()
                && (member.assignmentEpoch() == 1 || simulation.parts.newMonitorsKnowFingerprints());
        return isSent ? member : member.withFingerprint(OwnState.NEEDS_STREAM);
    }

    @Override
    public void monitor(MonitoredMember member) {
        pending.monitor(withFingerprintIfSent(member));
        wake();
    }

    @Override
    public void forget(long incarnation) {
        pending.forget(incarnation);
        wake();
    }

    @Override
    public void retainOnly(Collection<MonitoredMember> members) {
        pending.retainOnly(members.stream().map(this::withFingerprintIfSent).toList());
        wake();
    }

    @Override
    public void onViewChanged(GroupKey group, long view) {
        pending.onViewChanged(group, view);
        wake();
    }

    @Override
    public void onOwnStateChanged(Set<Long> incarnations, long position) {
        lastChanged = incarnations;
        if (simulation.parts.notifiesOwnStateChanges()) {
            pending.onOwnStateChanged(incarnations, position);
            wake();
        }
    }

    @Override
    public void onFingerprintChanged(long incarnation, long fingerprint) {
        boolean isNextInLine = fingerprint != OwnState.REMOVED && !lastChanged.contains(incarnation);
        if (node.sendsFingerprints() && (!isNextInLine || simulation.parts.notifiesNextInLine())) {
            pending.onFingerprintChanged(incarnation, fingerprint);
            wake();
        }
    }

    @Override
    public void onPolicyChanged(GroupKey group, GroupPolicy policy) {
        pending.onPolicyChanged(group, policy);
        wake();
    }

    @Override
    public void setLiveNodes(List<NodeRecord> live) {
        pending.setLiveNodes(live);
        wake();
    }

    @Override
    public void onBeatApplied(long nonce) {
        pending.onBeatApplied(nonce);
        wake();
    }
}
