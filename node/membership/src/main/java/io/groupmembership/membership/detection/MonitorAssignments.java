package io.groupmembership.membership.detection;

import io.groupmembership.membership.EventSink;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.ViewChange;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.lease.OwnState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Makes the detector monitor the members that the replicated state assigns to this node. */
public class MonitorAssignments implements EventSink {
    private static final int NOT_REGISTERED = -2;

    /** The node's access to its replicated state. */
    public interface StateReader {
        <T> T read(Function<MembershipState, T> reader);
    }

    private final String nodeId;
    private final StateReader replica;
    private final MonitorUpdates detector;
    private int slot = NOT_REGISTERED;

    public MonitorAssignments(String nodeId, StateReader replica, MonitorUpdates detector) {
        this.nodeId = nodeId;
        this.replica = replica;
        this.detector = detector;
    }

    /** Call this when the state was loaded from a snapshot. */
    public void onStateReplaced(MembershipState state) {
        slot = state.node(nodeId).map(NodeRecord::slot).orElse(NOT_REGISTERED);
        List<MonitoredMember> mine = new ArrayList<>();
        state.forEachMonitoredBy(
                slot,
                (group, member) -> mine.add(
                        MonitoredMember.forSlot(slot, group.group(), member, state.policy(group.group()), group.view())
                                .withFingerprint(state.fingerprint(group.group(), member))));
        detector.retainOnly(mine);
        // the changes up to here are unknown
        detector.onOwnStateChanged(
                mine.stream().map(MonitoredMember::incarnation).collect(Collectors.toSet()), state.position());
        detector.setLiveNodes(liveNodes(state));
    }

    @Override
    public void onRecovered() {
        replica.read(state -> {
            onStateReplaced(state);
            return state;
        });
    }

    @Override
    public void onNodeChanged(NodeRecord node) {
        if (node.nodeId().equals(nodeId)) {
            slot = node.slot();
        }
        detector.setLiveNodes(replica.read(MonitorAssignments::liveNodes));
    }

    private static List<NodeRecord> liveNodes(MembershipState state) {
        return state.nodes().stream().filter(NodeRecord::live).toList();
    }

    @Override
    public void onAssigned(GroupKey group, Member member, GroupPolicy policy) {
        if (member.seatsAt(slot) > 0) {
            monitor(group, member, policy);
        } else if (member.assignmentEpoch() > 1) {
            detector.forget(member.incarnation());
        }
    }

    @Override
    public void onRevoked(GroupKey group, Member member, GroupPolicy policy) {
        if (member.seatsAt(slot) > 0) {
            monitor(group, member, policy);
        }
    }

    private void monitor(GroupKey group, Member member, GroupPolicy policy) {
        // the view after the whole entry: it only tells the agent that there is news
        detector.monitor(
                replica.read(state -> MonitoredMember.forSlot(slot, group, member, policy, state.viewNumber(group))
                        .withFingerprint(state.fingerprint(group, member))));
    }

    @Override
    public void onRemoved(GroupKey group, Member member) {
        if (member.seatsAt(slot) > 0) {
            detector.onFingerprintChanged(member.incarnation(), OwnState.REMOVED);
            detector.forget(member.incarnation());
        }
    }

    @Override
    public void onPolicyChanged(GroupKey group, GroupPolicy policy) {
        detector.onPolicyChanged(group, policy);
    }

    @Override
    public void onViewChanged(ViewChange change) {
        detector.onViewChanged(change.group(), change.view());
    }

    @Override
    public void onOwnStateChanged(GroupKey group, Set<Long> incarnations, long position) {
        detector.onOwnStateChanged(incarnations, position);
        replica.read(state -> state.fingerprintsAfter(group, incarnations, slot))
                .forEach(detector::onFingerprintChanged);
    }

    @Override
    public void onBeatApplied(String ofNode, long nonce) {
        if (ofNode.equals(nodeId)) {
            detector.onBeatApplied(nonce);
        }
    }
}
