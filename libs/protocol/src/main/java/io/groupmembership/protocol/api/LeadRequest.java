package io.groupmembership.protocol.api;

import org.jspecify.annotations.Nullable;

/**
 * Asks that a member leads its group.
 *
 * @param memberId the member that is to lead
 * @param token if present, the request is refused unless this token leads
 */
public record LeadRequest(
        @Nullable String memberId, @Nullable Long token) {}
