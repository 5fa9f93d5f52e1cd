package io.groupmembership.protocol.api;

/**
 * The member leads, or is next and the leader was asked to hand over.
 *
 * @param view a view that includes the change
 * @param token the one that the member leads with
 */
public record LeadResponse(String namespace, String group, String memberId, long view, long token) {}
