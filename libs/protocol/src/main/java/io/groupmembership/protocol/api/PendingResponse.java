package io.groupmembership.protocol.api;

/**
 * A membership that will end when its lease expires.
 *
 * @param incarnation the membership that ends; for a joiner, the one that it waits for
 */
public record PendingResponse(String namespace, String group, String memberId, long incarnation) {}
