package io.groupmembership.node.raft.ratis;

import org.apache.ratis.server.RaftServer;

/**
 * Scales the maximum election timeout of a running server, which is also how long a leader waits for its majority. The
 * minimum is unchanged, because it sets the leader's heartbeat interval, and the followers may not have extended their
 * own timeouts.
 */
public final class ElectionTimeout {
    private static final int STARTING_MAX_MILLIS = 4_000;
    private static final int MAX_STARTING_FACTOR = 4;

    private ElectionTimeout() {}

    public static void setFactor(RaftServer.Division division, int factor) {
        RatisInternals.setMaxTimeout(
                division, division.properties().minRpcTimeout().multiply(2.0 * factor));
    }

    /**
     * Returns the factor for a node that has not caught up since its start. A new leader's first heartbeats wait for
     * handshakes, which may take seconds then, and without this the nodes would start another election.
     *
     * <p>The factor expires, because it also keeps a blocked leader from stepping down, and such a leader may be the
     * reason why this node can't catch up.
     *
     * @param startingNanos for how long this node has been catching up since its start; 0 once it has
     */
    public static int factorWhileStarting(RaftServer.Division division, long startingNanos) {
        if (!FirstAnswerTimeout.isStarting(startingNanos)) {
            return 1;
        }
        return Math.clamp(STARTING_MAX_MILLIS / (2 * division.properties().minRpcTimeoutMs()), 1, MAX_STARTING_FACTOR);
    }

    /** Returns the current factor. It also applies to the timeouts after which connections are replaced. */
    public static int factor(RaftServer.Division division) {
        return Math.max(
                1,
                division.properties().maxRpcTimeoutMs()
                        / (2 * division.properties().minRpcTimeoutMs()));
    }
}
