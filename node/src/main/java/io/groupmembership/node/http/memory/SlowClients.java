package io.groupmembership.node.http.memory;

import io.netty.channel.Channel;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Tracks the connections that have unsent bytes because their sockets are full. If those bytes exceed the quota, the
 * connections that have been stalled longest are closed. So nobody waits for a client that has stopped reading.
 * Thread-safe.
 */
@Singleton
public final class SlowClients {
    /** A client that has read nothing for this long has stopped reading. */
    public static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

    private record UnsentBytes(long bytes, boolean holdsShared, long sinceNanos) {}

    private final Quota quota;

    /** The connection that has been stalled longest comes first. */
    private final SequencedMap<Channel, UnsentBytes> backlogs = new LinkedHashMap<>();

    SlowClients(HttpMemory memory) {
        this.quota = memory.unsent();
    }

    /**
     * Records a connection's unsent bytes. If they don't fit, this closes connections, possibly this one.
     *
     * @param bytes what only this connection holds
     * @param holdsShared whether it also holds some of {@link SharedBuffers}
     * @param progressed whether its socket has taken bytes since the last call
     */
    public synchronized void recordBacklog(Channel channel, long bytes, boolean holdsShared, boolean progressed) {
        if (progressed) {
            forget(channel);
        }
        UnsentBytes before = backlogs.computeIfAbsent(channel, _ -> new UnsentBytes(0, false, System.nanoTime()));
        while (!quota.tryAcquire(bytes - before.bytes)) {
            Channel oldest = backlogs.firstEntry().getKey();
            close(oldest);
            if (oldest.equals(channel)) {
                return;
            }
        }
        backlogs.put(channel, new UnsentBytes(bytes, holdsShared, before.sinceNanos));
    }

    public synchronized void forget(Channel channel) {
        UnsentBytes gone = backlogs.remove(channel);
        if (gone != null) {
            quota.release(gone.bytes);
        }
    }

    /** Closes the stalled connections that hold shared buffers. The buffers are freed a moment later. */
    synchronized void closeStalled() {
        long nowNanos = System.nanoTime();
        backlogs.entrySet().stream()
                .takeWhile(one -> nowNanos - one.getValue().sinceNanos > STALL_TIMEOUT.toNanos())
                .filter(one -> one.getValue().holdsShared)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::close);
    }

    private void close(Channel channel) {
        forget(channel);
        abort(channel);
    }

    /** Closes a connection at once, from any thread. A normal close by Vert.x or TLS waits for unsent bytes. */
    public static void abort(Channel channel) {
        channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
    }
}
