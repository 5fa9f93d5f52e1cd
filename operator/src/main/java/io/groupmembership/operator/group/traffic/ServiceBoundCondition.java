package io.groupmembership.operator.group.traffic;

import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;

/** Whether the Service that a group names has the right endpoints: a condition of the group. */
public record ServiceBoundCondition(Status status, String reason, String message) {
    static final ServiceBoundCondition PENDING =
            new ServiceBoundCondition(Status.UNKNOWN, "Pending", "the endpoints have not been checked yet");
    static final ServiceBoundCondition CLUSTER_UNREAD = new ServiceBoundCondition(
            Status.UNKNOWN, "NodesUnreachable", "the nodes can't be reached, so the endpoints stay as they are");

    static ServiceBoundCondition bound(String message) {
        return new ServiceBoundCondition(Status.TRUE, "Bound", message);
    }

    public static ServiceBoundCondition refused(String reason, String message) {
        return new ServiceBoundCondition(Status.FALSE, reason, message);
    }

    public Finding finding(String type) {
        return new Finding(type, status, reason, message);
    }
}
