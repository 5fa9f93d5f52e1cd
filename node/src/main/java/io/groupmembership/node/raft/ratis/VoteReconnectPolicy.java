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
 * <p>But setting up a connection may take seconds too. So each replacement doubles the timeout, up to four times the
 * first one, until the peer answers.
 *
 * <p>Times are those of {@link System#nanoTime}.
 */
final class VoteReconnectPolicy {
    private static final int MAX_FACTOR = 4;

    private record Silence(long sinceNanos, int factor) {}

    private final long timeoutNanos;
    private final Map<RaftPeerId, Silence> silences = new ConcurrentHashMap<>();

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
        Silence silence = silences.computeIfAbsent(peer, _ -> new Silence(nowNanos, 1));
        long usualNanos = Math.max(factor, silence.factor()) * timeoutNanos;
        return nowNanos - silence.sinceNanos() >= FirstAnswerTimeout.nanos(usualNanos, startingNanos)
                && silences.replace(peer, silence, new Silence(nowNanos, Math.min(2 * silence.factor(), MAX_FACTOR)));
    }

    /** Returns the peers that have not answered the last request. */
    Set<RaftPeerId> silentPeers() {
        return Set.copyOf(silences.keySet());
    }

    void onReply(RaftPeerId peer) {
        silences.remove(peer);
    }
}
