package io.groupmembership.node.raft.progress;

/** A part of a node that can stop while its process lives on. The first ones stop those after them. */
public enum Subsystem {
    VOLUME("volume", "its files are gone"),
    DISK("disk", "its disk has not finished a write"),
    STATE_MACHINE("state-machine", "it has not applied the next committed entry"),
    LEADER_LOOP("leader-loop", "the thread that renews leases and removes members has been stuck"),
    MONITOR("monitor", "the thread that monitors members has been stuck"),
    MAJORITY("majority", "no majority of the nodes has stored its entries");

    private final String word;
    private final String reason;

    Subsystem(String word, String reason) {
        this.word = word;
        this.reason = reason;
    }

    /** Its name in JSON and metrics. */
    public String word() {
        return word;
    }

    String reason() {
        return reason;
    }

    /** Whether a stall of this part is the node's own fault, so that another node would lead better. */
    boolean isLocal() {
        return this != MAJORITY;
    }
}
