package io.groupmembership.node.http.memory;

import io.netty.util.internal.PlatformDependent;
import java.util.Map;

/**
 * The memory that all clients of a node may use together. Each use has its own quota, so that none crowds out another.
 *
 * @param connections heap: connections to the clients' port, with the heads of their requests
 * @param streams the part of {@code connections} that streams may have; the rest is for requests
 * @param bodies heap: bodies of requests, until they are answered
 * @param handovers heap: the same for removals, changes of members and releases of shards
 * @param readings heap: what was read from the state, and waits to be encoded
 * @param answers direct memory: large answers and events, however many clients share them
 * @param unsent direct memory: all other bytes that sockets have not taken yet
 */
public record HttpMemory(
        Quota connections, Quota streams, Quota bodies, Quota handovers, Quota readings, Quota answers, Quota unsent) {
    private static final long MIB = 1 << 20;

    public static HttpMemory ofThisProcess() {
        return of(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory());
    }

    /**
     * Sizes the quotas. Connections get a fixed amount, plus 3/16 of the heap between 512 MiB and 1 GiB, plus 1/16 of
     * the heap above that, where the node's reserve for everything but the state grows more slowly. A smaller heap does
     * not shrink them, because the largest body must fit.
     *
     * <p>The views of all groups are sent as one answer, so the quota for answers grows with the direct memory, which
     * by default equals the heap.
     */
    public static HttpMemory of(long heapBytes, long directBytes) {
        long connections = 52 * MIB
                + Math.clamp(heapBytes - 512 * MIB, 0, 512 * MIB) / 16 * 3
                + Math.max(0, heapBytes - 1024 * MIB) / 16;
        return new HttpMemory(
                new Quota(connections),
                new Quota(connections / 6 * 5),
                new Quota(20 * MIB),
                new Quota(16 * MIB),
                new Quota(Math.min(heapBytes / 16, 64 * MIB)),
                new Quota(directBytes / 2),
                new Quota(Math.min(directBytes / 6, 32 * MIB)));
    }

    public Map<String, Quota> byName() {
        return Map.of(
                "connections", connections,
                "streams", streams,
                "bodies", bodies,
                "handovers", handovers,
                "readings", readings,
                "answers", answers,
                "unsent", unsent);
    }
}
