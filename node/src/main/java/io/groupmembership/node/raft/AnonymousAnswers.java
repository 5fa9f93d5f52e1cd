package io.groupmembership.node.raft;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps a node of 0.5.0 or older, which does not say who it is, from counting for two peers. It tells such nodes apart
 * by the addresses that their answers come from.
 *
 * @param <P> identifies a peer
 */
final class AnonymousAnswers<P> {
    /** No caller collects the answers of several peers for longer than this. */
    private static final long MEMORY_NANOS = Duration.ofSeconds(5).toNanos();

    private record Counted<P>(P peer, long atNanos) {}

    private final Map<SocketAddress, Counted<P>> counted = new HashMap<>();

    /** Returns the other peer for which this address has recently counted. If there is none, the answer counts. */
    synchronized Optional<P> onAnswer(P peer, SocketAddress from, long nowNanos) {
        counted.values().removeIf(answer -> nowNanos - answer.atNanos() > MEMORY_NANOS);
        Counted<P> earlier = counted.get(from);
        if (earlier != null && !earlier.peer().equals(peer)) {
            return Optional.of(earlier.peer());
        }
        counted.put(from, new Counted<>(peer, nowNanos));
        return Optional.empty();
    }
}
