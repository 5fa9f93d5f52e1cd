package io.groupmembership.protocol.api;

/**
 * The member leads, or is next and the leader was asked to hand over.
 *
 * @param view a view that includes the change
 * @param token the fencing token that the member leads with
 * @param withdrawn whether the member is the leader, and had been asked to hand over. If its agent has heard of that,
 *     it hands over all the same
 */
public record LeadResponse(String namespace, String group, String memberId, long view, long token, boolean withdrawn) {}
