package io.groupmembership.sidecar.heartbeat;

import java.util.EnumMap;
import java.util.Map;

/** Counts received datagrams by what happened to them. Thread-safe. */
public final class HeartbeatCounts {
    /** What happened to a datagram. */
    public enum DatagramResult {
        /** Answered: a ping or a probe. */
        ANSWERED,
        /** A confirmation that was accepted. */
        CONFIRMED,
        /** Invalid length, version or type. */
        MALFORMED,
        /** For another member or incarnation, or of a type that only members send. */
        MISADDRESSED,
        /** Sealed with a key that this member does not have. */
        UNKNOWN_KEY,
        /** The seal is not authentic. */
        FORGED,
        /** Authentic, but not newer than an earlier one. */
        STALE
    }

    private final Map<DatagramResult, Long> counts = new EnumMap<>(DatagramResult.class);

    synchronized void add(DatagramResult result) {
        counts.merge(result, 1L, Long::sum);
    }

    public synchronized long of(DatagramResult result) {
        return counts.getOrDefault(result, 0L);
    }
}
