package io.groupmembership.node.raft;

/**
 * A node's current role in the Raft group.
 *
 * @param ready whether this node knows a leader, and has caught up once since its start
 */
public record RaftRole(boolean isLeader, long term, boolean ready) {
    static final RaftRole NONE = new RaftRole(false, 0, false);
}
