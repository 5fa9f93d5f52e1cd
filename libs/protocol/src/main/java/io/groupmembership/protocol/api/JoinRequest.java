package io.groupmembership.protocol.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to join a group.
 *
 * @param memberId the member's name in its group: at most 253 ASCII letters, digits, '.', '_' and '-'
 * @param address the application's address: host:port, an IPv6 address in brackets
 * @param heartbeat udp (answered by an agent), tcp (accepting a connection is the answer) or http (a GET is answered
 *     with 200 to 399); tcp if absent
 * @param heartbeatAddress where heartbeats are sent, {@code address} if absent; with http a path may follow the port
 * @param instance a UUID that an agent generates at each start of its process; required with udp, and null without an
 *     agent
 * @param replaces the current incarnation under this memberId, which the joiner replaces
 * @param metadata the application's data for others: at most 64 entries, and 4 KiB of keys and values in UTF-8; keys
 *     are printable ASCII
 * @param keep only without an agent: whether the member rejoins when it answers again after a removal, until it leaves
 * @param ready false: it joins as not ready, and can't lead until it is reported ready
 * @param standby only with {@code udp}: it joins as not ready, but may lead all the same
 * @param fit only with {@code udp}. false: it is a standby with a check of its own, and has no place in line until it
 *     asks for the lead. Needs format level 9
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
        @Nullable Boolean standby,
        @Nullable Boolean fit) {}
