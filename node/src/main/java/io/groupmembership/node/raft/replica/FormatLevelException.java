package io.groupmembership.node.raft.replica;

import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.FormatSupport;

/** A command needs a format level that a node does not know, holds back, or has not confirmed. Nothing was done. */
public final class FormatLevelException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final boolean undecided;

    private FormatLevelException(FormatLevel needed, String obstacle, boolean undecided) {
        super("this needs format level " + needed.number() + ", but " + obstacle, null, false, false);
        this.undecided = undecided;
    }

    /** @param support the node's answer, which does not allow the level */
    static FormatLevelException refusedBy(String nodeId, FormatSupport support, FormatLevel needed) {
        if (support.addsPeer()) {
            return nodesChange(needed);
        }
        String obstacle = support.knows(needed)
                ? " holds the cluster at level " + support.heldAt().orElseThrow()
                        + ": raise or remove its setting gm.max-format-level (GM_MAX_FORMAT_LEVEL), and restart it"
                : " runs an older release that knows only level " + support.known() + ": upgrade all nodes first";
        return new FormatLevelException(needed, nodeId + obstacle, false);
    }

    static FormatLevelException silent(String nodeId, FormatLevel needed) {
        return new FormatLevelException(
                needed,
                nodeId + " does not answer, and all nodes must agree to a new level: start it, or remove it",
                true);
    }

    static FormatLevelException nodesChange(FormatLevel needed) {
        return new FormatLevelException(needed, "the nodes are being changed: try again afterwards", true);
    }

    /** Whether the nodes may allow the level after all, once they all answer and none is being added. */
    public boolean isUndecided() {
        return undecided;
    }
}
