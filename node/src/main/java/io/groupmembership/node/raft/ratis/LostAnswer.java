package io.groupmembership.node.raft.ratis;

import java.time.Duration;

/**
 * Decides when a leader sends its last entry to a follower again, because the answer was lost. Ratis counts only answers
 * to entries, not to heartbeats, so it would wait for the next entry. But a new leader appends none until its first one
 * is committed. Pure, and not thread-safe.
 */
final class LostAnswer {
    private static final long PATIENCE_NANOS = Duration.ofMillis(500).toNanos();
    private static final long NONE = -1;

    /** The entry whose answer seems lost, and since when. */
    private long index = NONE;

    private long sinceNanos;

    /**
     * @param sent the last entry that was sent to the follower
     * @param stored the last entry that it has confirmed
     * @param nothingFollows whether no request waits for its answer, and no entry waits to be sent
     */
    boolean needsRepeat(long sent, long stored, boolean nothingFollows, long nowNanos) {
        if (!nothingFollows || sent <= stored) {
            index = NONE;
        } else if (sent != index) {
            index = sent;
            sinceNanos = nowNanos;
        } else if (nowNanos - sinceNanos > PATIENCE_NANOS) {
            index = NONE;
            return true;
        }
        return false;
    }
}
