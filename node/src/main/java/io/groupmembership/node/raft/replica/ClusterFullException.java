package io.groupmembership.node.raft.replica;

/** A request would make the state larger than a node can hold; nothing was done. */
public final class ClusterFullException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ClusterFullException(String message) {
        super(message, null, false, false);
    }
}
