package io.groupmembership.protocol.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to join a group.
 *
 * @param memberId the name of the member in its group
 * @param address the application's address, host:port
 * @param heartbeat udp, tcp or http; tcp if absent
 * @param heartbeatAddress where heartbeats are sent, the address if absent; for http a path may follow the port
 * @param instance a UUID that an agent generates at each start of its process; absent without an agent
 * @param replaces the current incarnation under this memberId, which the joiner replaces
 * @param metadata the application's data for others, at most 4 KiB
 * @param keep whether it rejoins when it answers again after a removal; only without an agent
 * @param ready false if it joins as not ready, and so can't lead until it is reported ready
 * @param standby whether it joins as not ready, but may lead all the same; only with the heartbeat mode udp
 */
public record JoinRequest(
        @Nullable String memberId,
        @Nullable String address,
        @Nullable String heartbeat,
        @Nullable String heartbeatAddress,
        @Nullable String instance,
        @Nullable Long replaces,
        @Nullable Map<String, @Nullable String> metadata,
        @Nullable Boolean keep,
        @Nullable Boolean ready,
        @Nullable Boolean standby) {
    /** For a member that is ready at once. */
    public JoinRequest(
            @Nullable String memberId,
            @Nullable String address,
            @Nullable String heartbeat,
            @Nullable String heartbeatAddress,
            @Nullable String instance,
            @Nullable Long replaces,
            @Nullable Map<String, @Nullable String> metadata,
            @Nullable Boolean keep) {
        this(memberId, address, heartbeat, heartbeatAddress, instance, replaces, metadata, keep, null, null);
    }
}
