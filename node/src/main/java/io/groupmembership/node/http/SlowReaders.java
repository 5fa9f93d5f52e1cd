package io.groupmembership.node.http;

import io.netty.channel.Channel;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * The connections whose sockets take no more bytes for now. If their bytes exceed the quota, those that have taken
 * nothing for the longest time are closed. So nobody waits for a client that has stopped reading. Thread-safe.
 */
@Singleton
final class SlowReaders {
    private static final Duration STALLED = Duration.ofSeconds(2);

    private record Waiting(long bytes, boolean holdsShared, long sinceNanos) {}

    private final Quota quota;

    /** The one that has waited longest comes first. */
    private final SequencedMap<Channel, Waiting> waiting = new LinkedHashMap<>();

    SlowReaders(HttpMemory memory) {
        this.quota = memory.unsent();
    }

    /**
     * @param bytes what only this connection holds
     * @param holdsShared whether it also holds some of {@link SharedBuffers}
     * @param moved whether its socket has taken bytes since the last call
     */
    synchronized void waits(Channel channel, long bytes, boolean holdsShared, boolean moved) {
        if (moved) {
            forget(channel);
        }
        Waiting before = waiting.computeIfAbsent(channel, _ -> new Waiting(0, false, System.nanoTime()));
        while (!quota.tryTake(bytes - before.bytes)) {
            Channel longest = waiting.firstEntry().getKey();
            close(longest);
            if (longest.equals(channel)) {
                return;
            }
        }
        waiting.put(channel, new Waiting(bytes, holdsShared, before.sinceNanos));
    }

    synchronized void forget(Channel channel) {
        Waiting gone = waiting.remove(channel);
        if (gone != null) {
            quota.giveBack(gone.bytes);
        }
    }

    /** Closes all that hold shared buffers and have stalled. The buffers are free a moment later. */
    synchronized void closeStalled() {
        long nowNanos = System.nanoTime();
        waiting.entrySet().stream()
                .takeWhile(one -> nowNanos - one.getValue().sinceNanos > STALLED.toNanos())
                .filter(one -> one.getValue().holdsShared)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::close);
    }

    private void close(Channel channel) {
        forget(channel);
        Connection.abort(channel);
    }
}
