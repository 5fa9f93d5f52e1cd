package io.groupmembership.node.detection;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.monitor.HeartbeatDetector;
import io.groupmembership.node.raft.replica.StateListener;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Keeps the host names of all members resolved, so that this node can become their monitor while DNS is down. */
public final class MemberNames implements StateListener {
    private final HeartbeatDetector detector;

    /** The actions that release the names, by incarnation. */
    private Map<Long, Runnable> held = new HashMap<>();

    public MemberNames(HeartbeatDetector detector) {
        this.detector = detector;
    }

    @Override
    public void onStateReplaced(MembershipState state) {
        Map<Long, Runnable> before = held;
        held = new HashMap<>();
        state.forEachMember(this::hold);
        before.values().forEach(Runnable::run);
    }

    @Override
    public void onAssigned(GroupKey group, Member member, GroupPolicy policy) {
        hold(member);
    }

    private void hold(Member member) {
        if (!held.containsKey(member.incarnation())) {
            detector.holdName(member.spec()).ifPresent(release -> held.put(member.incarnation(), release));
        }
    }

    @Override
    public void onRemoved(GroupKey group, Member member) {
        Optional.ofNullable(held.remove(member.incarnation())).ifPresent(Runnable::run);
    }
}
