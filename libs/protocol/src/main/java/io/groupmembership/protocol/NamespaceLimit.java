package io.groupmembership.protocol;

import java.util.Arrays;
import java.util.Optional;

/** What can be limited for each namespace. The order is part of the nodes' formats: add at the end. */
public enum NamespaceLimit {
    /** Counted as in the store's own limit, with the records of kept members. */
    KEY_BYTES("keyBytes", "bytes of keys", Limits.STORE_BYTES),
    /** Counts the groups with members, a policy or shards. */
    GROUPS("groups", "groups", Limits.GROUPS),
    MEMBERS("members", "members", Limits.MAX_MEMBERS),
    SHARDS("shards", "shards", Limits.CLUSTER_SHARDS),
    /** Counts the heartbeats per second of members with three seats. */
    HEARTBEATS("heartbeats", "short heartbeats a second", 6_000);

    /** How many namespaces may have limits of their own. */
    public static final int MAX_NAMESPACES = 1_000;

    private final String word;
    private final String unit;
    private final long ofCluster;

    NamespaceLimit(String word, String unit, long ofCluster) {
        this.word = word;
        this.unit = unit;
        this.ofCluster = ofCluster;
    }

    /** The limit with this name in the API. */
    public static Optional<NamespaceLimit> of(String word) {
        return Arrays.stream(values()).filter(limit -> limit.word.equals(word)).findFirst();
    }

    /** The name in the API, in metrics and in a cluster's resource. */
    public String word() {
        return word;
    }

    /** What follows a number in a message. */
    public String unit() {
        return unit;
    }

    /** About as much as a whole cluster holds. */
    public long ofCluster() {
        return ofCluster;
    }
}
