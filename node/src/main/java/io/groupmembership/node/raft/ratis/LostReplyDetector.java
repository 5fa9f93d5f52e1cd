package io.groupmembership.node.raft.ratis;

import java.time.Duration;

/**
 * Decides when a leader sends its last entry to a follower again, because the reply was lost. Ratis counts only replies
 * to entries, not to heartbeats, so it would wait for the next entry. But a new leader appends none until its first one
 * is committed. Pure, and not thread-safe.
 */
final class LostReplyDetector {
    private static final long TIMEOUT_NANOS = Duration.ofMillis(500).toNanos();
    private static final long NONE = -1;

    /** The entry whose reply seems lost, and since when. */
    private long index = NONE;

    private long sinceNanos;

    /**
     * Records the follower's state, and returns whether to resend the last entry now.
     *
     * @param sent the last entry that was sent to the follower
     * @param stored the last entry that it has confirmed
     * @param idle whether no request waits for its reply, and no entry waits to be sent
     */
    boolean checkResend(long sent, long stored, boolean idle, long nowNanos) {
        if (!idle || sent <= stored) {
            index = NONE;
        } else if (sent != index) {
            index = sent;
            sinceNanos = nowNanos;
        } else if (nowNanos - sinceNanos > TIMEOUT_NANOS) {
            index = NONE;
            return true;
        }
        return false;
    }
}
