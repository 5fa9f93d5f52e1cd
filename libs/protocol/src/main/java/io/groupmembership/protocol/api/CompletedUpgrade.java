package io.groupmembership.protocol.api;

/**
 * The answer to a request to complete an upgrade. Both levels are equal if there was nothing to do.
 *
 * @param formatLevel the cluster's level now: the highest that the answering node knows
 */
public record CompletedUpgrade(int previousFormatLevel, int formatLevel) {}
