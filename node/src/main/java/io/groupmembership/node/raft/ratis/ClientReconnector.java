package io.groupmembership.node.raft.ratis;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;

/**
 * Replaces a client's connections when {@link ClientReconnectPolicy} says so. The client itself waits longer after each
 * failure, so it would notice late that a node is back.
 */
public final class ClientReconnector {
    private final RaftClient client;
    private final LongSupplier startingNanos;
    private final Map<RaftPeerId, ClientReconnectPolicy> connections = new HashMap<>();

    /** @param startingNanos see {@link FirstAnswerTimeout} */
    public ClientReconnector(RaftClient client, LongSupplier startingNanos) {
        this.startingNanos = startingNanos;
        this.client = client;
    }

    public synchronized void onBatchSent(RaftPeerId peer, int bytes) {
        long now = System.nanoTime();
        connections.computeIfAbsent(peer, _ -> new ClientReconnectPolicy(now)).onBatchSent(bytes, now);
    }

    /** Records any answer, even a late one or a refusal. */
    public synchronized void onReply(RaftPeerId peer) {
        long now = System.nanoTime();
        connections.computeIfAbsent(peer, _ -> new ClientReconnectPolicy(now)).onReply(now);
    }

    /**
     * Replaces the connection in the background, if necessary.
     *
     * @param sentNanos when the failed request was sent, by {@link System#nanoTime}
     */
    public void onFailure(RaftPeerId peer, long sentNanos, Throwable cause) {
        if (needsNewConnection(peer, sentNanos, cause)) {
            // closing the old connection takes seconds if the other side is silent
            Thread.startVirtualThread(() -> client.getClientRpc().handleException(peer, cause, true));
        }
    }

    /** Whether the connection to a peer has failed, and no new one works yet. */
    public synchronized boolean isUnanswered(RaftPeerId peer) {
        ClientReconnectPolicy connection = connections.get(peer);
        return connection != null && connection.isUnanswered(System.nanoTime());
    }

    private synchronized boolean needsNewConnection(RaftPeerId peer, long sentNanos, Throwable cause) {
        ClientReconnectPolicy connection = connections.computeIfAbsent(peer, _ -> new ClientReconnectPolicy(sentNanos));
        long now = System.nanoTime();
        boolean late = cause instanceof TimeoutException || cause instanceof TimeoutIOException;
        return late
                ? connection.onTimeout(sentNanos, startingNanos.getAsLong(), now)
                : connection.onError(sentNanos, now);
    }
}
