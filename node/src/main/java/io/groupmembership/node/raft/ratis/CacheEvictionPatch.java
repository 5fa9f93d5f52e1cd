package io.groupmembership.node.raft.ratis;

import org.apache.ratis.server.RaftServer;

/**
 * Prevents a deadlock when a node stops. In Ratis 3.3.1, {@code SegmentedRaftLog.close} holds the log's lock while it
 * waits for the thread that evicts cached segments, which may be waiting for that lock. Each new term wakes that
 * thread, and a leader that stops causes a new term.
 */
public final class CacheEvictionPatch {
    private CacheEvictionPatch() {}

    /** Ends the thread. Call this before the log closes, and without its lock. */
    public static void stop(RaftServer.Division division) {
        RatisInternals.cacheEviction(division.getRaftLog()).close();
    }
}
