package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the cluster, and which of them leads.
 *
 * @param formatLevel the level of the formats in the cluster's log, which every node must know. It never falls
 */
public record Nodes(@Nullable String leader, long term, List<Node> nodes, int formatLevel) {

    /**
     * @param address the base URL of the HTTP API
     * @param udp the address that heartbeats come from, host:port
     * @param hashKey MD5 of nodeId, address and cluster name in hexadecimal: the node's key for rendezvous hashing
     * @param role leader or follower; or candidate, if that is how the answering node sees itself
     * @param live whether the node takes part in monitoring
     * @param members how many members it monitors
     * @param knownFormatLevel the highest format level that its release knows; null if it did not answer
     * @param maxFormatLevel the format level at which it holds the cluster; null if it holds none, or did not answer
     * @param release its version, such as 0.7.0; null if it did not answer, or runs 0.5.0 or earlier
     */
    public record Node(
            String nodeId,
            String address,
            String udp,
            String hashKey,
            String role,
            boolean live,
            int members,
            @Nullable Integer knownFormatLevel,
            @Nullable Integer maxFormatLevel,
            @Nullable String release) {}
}
