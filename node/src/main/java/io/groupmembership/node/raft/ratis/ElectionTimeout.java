package io.groupmembership.node.raft.ratis;

import org.apache.ratis.server.RaftServer;

/**
 * Stretches the longest election timeout of a running server, which is also how long a leader waits for its majority.
 * The shortest one stays, because a leader's heartbeats follow it, and its followers may not wait longer.
 */
public final class ElectionTimeout {
    private ElectionTimeout() {}

    public static void setFactor(RaftServer.Division division, int factor) {
        RatisInternals.setMaxTimeout(
                division, division.properties().minRpcTimeout().multiply(2.0 * factor));
    }

    /** The waits before a connection is replaced are stretched by the same factor. */
    public static int factor(RaftServer.Division division) {
        return Math.max(
                1,
                division.properties().maxRpcTimeoutMs()
                        / (2 * division.properties().minRpcTimeoutMs()));
    }
}
