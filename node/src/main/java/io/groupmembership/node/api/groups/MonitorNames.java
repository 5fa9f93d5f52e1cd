package io.groupmembership.node.api.groups;

import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.state.MembershipState;
import java.util.List;

/**
 * Maps the numeric slots by which the state refers to monitors to their nodeIds. Slots are never reused, so a cached
 * instance stays correct, but may lack newer slots.
 */
public final class MonitorNames {
    private final String[] bySlot;

    private MonitorNames(String[] bySlot) {
        this.bySlot = bySlot;
    }

    public static MonitorNames of(MembershipState state) {
        List<NodeRecord> nodes = state.nodes();
        String[] bySlot = new String[nodes.size()];
        nodes.forEach(node -> bySlot[node.slot()] = node.nodeId());
        return new MonitorNames(bySlot);
    }

    /** Whether this has the slot's name. Also true for a member without a monitor. */
    public boolean covers(int slot) {
        return slot < bySlot.length;
    }

    /** The nodeId; empty if there is no monitor. */
    public String of(int slot) {
        return slot < 0 || slot >= bySlot.length ? "" : bySlot[slot];
    }
}
