package io.groupmembership.node.raft.progress;

/**
 * A part of a node that can stall while its process keeps running. A stall of an earlier one also stalls the later
 * ones.
 */
public enum Subsystem {
    VOLUME("volume", "its files are gone"),
    DISK("disk", "its disk has not finished a write"),
    STATE_MACHINE("state-machine", "it has not applied the next committed entry"),
    LEADER_LOOP("leader-loop", "the thread that renews leases and removes members has been stuck"),
    MONITOR("monitor", "the thread that monitors members has been stuck"),
    MAJORITY("majority", "no majority of the nodes has stored its entries"),
    UPGRADE("upgrade", "nodes of an old release keep it from serving");

    private final String word;
    private final String reason;

    Subsystem(String word, String reason) {
        this.word = word;
        this.reason = reason;
    }

    /** Returns its name in JSON and metrics. */
    public String word() {
        return word;
    }

    String reason() {
        return reason;
    }

    /** Whether a stall of this subsystem is the node's own fault, so that another node would lead better. */
    boolean isLocal() {
        return this != MAJORITY;
    }
}
