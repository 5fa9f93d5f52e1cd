package io.groupmembership.node.raft.ratis;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Decides when a candidate replaces its connection to a peer that does not answer vote requests. After an outage, a
 * connection stays silent for about as long again, because TCP retransmits at growing intervals. If the host is dead,
 * TCP gives up only after a quarter of an hour. A new connection works at once, and resolves the address again.
 *
 * <p>Times are those of {@link System#nanoTime}.
 */
final class VoteReconnectPolicy {
    private final long timeoutNanos;
    private final Map<RaftPeerId, Long> sinceNanos = new ConcurrentHashMap<>();

    VoteReconnectPolicy(Duration timeout) {
        this.timeoutNanos = timeout.toNanos();
    }

    /**
     * Records that a request is about to be sent.
     *
     * @param factor see {@link ElectionTimeout}. Without it, a starved node would never finish a handshake
     * @param startingNanos see {@link FirstAnswerTimeout}
     * @return whether the peer has been silent for so long that its connection must be replaced
     */
    boolean checkReconnect(RaftPeerId peer, int factor, long startingNanos, long nowNanos) {
        long since = sinceNanos.computeIfAbsent(peer, _ -> nowNanos);
        return nowNanos - since >= FirstAnswerTimeout.nanos(factor * timeoutNanos, startingNanos)
                && sinceNanos.replace(peer, since, nowNanos);
    }

    /** Returns the peers that have not answered the last request. */
    Set<RaftPeerId> silentPeers() {
        return Set.copyOf(sinceNanos.keySet());
    }

    void onReply(RaftPeerId peer) {
        sinceNanos.remove(peer);
    }
}
