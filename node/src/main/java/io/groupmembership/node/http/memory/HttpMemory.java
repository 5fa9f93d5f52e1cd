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
 * @param sockets kernel memory: the larger send buffers of the connections that have had much to send
 * @param maxConnections how many connections fit, with {@link #SOCKET_BYTES} each, into half the size of the heap
 */
public record HttpMemory(
        Quota connections,
        Quota streams,
        FairQuota bodies,
        FairQuota handovers,
        FairQuota readings,
        FairQuota answers,
        Quota unsent,
        Quota sockets,
        int maxConnections) {
    /** What the kernel may keep for one connection until its client has read it. */
    public static final int SOCKET_BYTES = 32 * 1024;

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
                new FairQuota(20 * MIB),
                new FairQuota(16 * MIB),
                new FairQuota(Math.min(heapBytes / 16, 64 * MIB)),
                new FairQuota(directBytes / 2),
                new Quota(Math.min(directBytes / 6, 32 * MIB)),
                new Quota(heapBytes / 8),
                Math.toIntExact(Math.max(heapBytes, 384 * MIB) / 2 / SOCKET_BYTES));
    }

    public Map<String, Quota> byName() {
        return Map.of(
                "connections",
                connections,
                "streams",
                streams,
                "bodies",
                bodies.total(),
                "handovers",
                handovers.total(),
                "readings",
                readings.total(),
                "answers",
                answers.total(),
                "unsent",
                unsent,
                "sockets",
                sockets);
    }
}
