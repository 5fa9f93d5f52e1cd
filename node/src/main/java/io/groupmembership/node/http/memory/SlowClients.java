package io.groupmembership.node.http.memory;

import io.groupmembership.node.http.connection.ConnectionMeter;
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
public final class SlowClients {
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

    private record UnsentBytes(long bytes, boolean holdsShared, long sinceNanos) {}

    private final Quota quota;

    /** The one that has waited longest comes first. */
    private final SequencedMap<Channel, UnsentBytes> backlogs = new LinkedHashMap<>();

    SlowClients(HttpMemory memory) {
        this.quota = memory.unsent();
    }

    /**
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

    /** Closes all that hold shared buffers and have stalled. The buffers are free a moment later. */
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
        ConnectionMeter.abort(channel);
    }
}
