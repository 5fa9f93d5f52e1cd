package io.groupmembership.protocol.api;

import org.jspecify.annotations.Nullable;

/**
 * The answer to a join.
 *
 * @param incarnation the number of this membership, larger than that of every earlier join in the cluster. A leader's
 *     fencing token may be larger
 * @param view the first view with this incarnation of the member
 * @param monitor the node that monitors the member; empty if no node is live
 */
public record JoinResponse(
        String namespace,
        String group,
        String memberId,
        long incarnation,
        long view,
        String monitor,
        Lease lease,
        Heartbeat heartbeat) {
    /**
     * The interval of the monitor's heartbeats, and how many consecutive misses remove the member.
     *
     * @param outlasts true if the lease is long in order to outlast outages of the nodes; otherwise absent
     */
    public record Lease(
            long intervalMillis, int misses, @Nullable Boolean outlasts) {}

    /**
     * The heartbeat settings of the member.
     *
     * @param mode udp, tcp or http
     * @param keyId the cluster's secret that the key is derived from, 1 to 65535; null for tcp and http
     * @param key the HMAC key for every datagram of this incarnation, 32 bytes in Base64; null for tcp and http
     */
    public record Heartbeat(
            String mode, @Nullable Integer keyId, @Nullable String key) {
        /** Leaves out the key, which must not be logged. */
        @Override
        public String toString() {
            return "Heartbeat[mode=" + mode + ", keyId=" + keyId + "]";
        }
    }
}
