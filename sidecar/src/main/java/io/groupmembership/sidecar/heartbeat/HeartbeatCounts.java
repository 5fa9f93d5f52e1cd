package io.groupmembership.sidecar.heartbeat;

import java.util.EnumMap;
import java.util.Map;

/** Counts received datagrams by what happened to them. Thread-safe. */
public final class HeartbeatCounts {
    /** What happened to a datagram. */
    public enum DatagramResult {
        /** It was a ping or a probe, and was answered. */
        ANSWERED,
        /** A confirmation that was accepted. */
        CONFIRMED,
        /** Its length, version or type is invalid. */
        MALFORMED,
        /** It is for another member or incarnation, or of a type that only members send. */
        MISADDRESSED,
        /** It is signed with a key that this member does not have. */
        UNKNOWN_KEY,
        /** Its HMAC is wrong. */
        FORGED,
        /** It is authentic, but not newer than an earlier one. */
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
