package io.groupmembership.protocol;

/** The HTTP headers of a join. */
public final class JoinHeaders {
    /**
     * In a request, with the value {@link #ALL_NODES}: refuse a loopback address if the cluster has nodes on several
     * machines, even if the caller is on this one.
     */
    public static final String REACHABLE_BY = "Gm-Reachable-By";

    public static final String ALL_NODES = "all-nodes";

    /** In the refusal of a loopback address: the nodes that must reach the member, as host:port, with commas. */
    public static final String NODES = "Gm-Nodes";

    /** In a request, with the value {@code true}: the member's command runs only while it leads. */
    public static final String WHILE_LEADER = "Gm-While-Leader";

    /** In a request, with the value {@code true}: the agent's last membership was drained, so this one is too. */
    public static final String DRAINED = "Gm-Drained";

    /** In a request, with the value {@code true}: if the member is idle, the answer should have its state. */
    public static final String IDLE_STATE = "Gm-Idle-State";

    private JoinHeaders() {}
}
