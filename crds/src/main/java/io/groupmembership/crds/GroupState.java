package io.groupmembership.crds;

/** The word in a Group's {@code status.state}. The first one that applies counts. */
public final class GroupState {
    /** Its GroupMembershipCluster does not exist. */
    public static final String NO_CLUSTER = "NoCluster";

    /** The operator can't read the nodes, so it does not know who is in. */
    public static final String NODES_UNREACHABLE = "NodesUnreachable";

    /** The cluster does not allow its namespace, or has refused its policy. */
    public static final String REFUSED = "Refused";

    /** It has no members and no pods. */
    public static final String EMPTY = "Empty";

    /** It has pods, but no members. */
    public static final String DOWN = "Down";

    /** None of its members may lead. */
    public static final String NO_LEADER = "NoLeader";

    /** It needs a leader, and its leader does not run, is not ready, or can't be reached. */
    public static final String UNAVAILABLE = "Unavailable";

    /** A pod is out, a member does not serve, a shard has no owner, or a Service has no endpoint. */
    public static final String DEGRADED = "Degraded";

    /** Nothing is wrong. Pods may be starting or stopping, as in a rollout. */
    public static final String HEALTHY = "Healthy";

    private GroupState() {}
}
