package io.groupmembership.sidecar.rules.membership;

/**
 * The addresses that a join announces to the nodes.
 *
 * @param application the application's address, host:port
 * @param heartbeatAddress where nodes send heartbeats
 * @param keep whether the nodes readmit a removed member without an agent when it answers
 */
public record AnnouncedAddresses(String application, String heartbeat, String heartbeatAddress, boolean keep) {}
