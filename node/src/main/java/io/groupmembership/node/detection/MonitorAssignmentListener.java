package io.groupmembership.node.detection;

import io.groupmembership.membership.detection.MonitorAssignments;
import io.groupmembership.membership.detection.MonitorUpdates;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.raft.replica.StateListener;

/** Lets {@link MonitorAssignments} listen to this node's replica. */
public final class MonitorAssignmentListener extends MonitorAssignments implements StateListener {
    public MonitorAssignmentListener(String nodeId, Replica replica, MonitorUpdates detector) {
        super(nodeId, replica::read, detector);
    }
}
