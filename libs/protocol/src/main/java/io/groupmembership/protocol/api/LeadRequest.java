package io.groupmembership.protocol.api;

import org.jspecify.annotations.Nullable;

/**
 * Asks that a member leads its group.
 *
 * @param token if present, the request has an effect only while this token leads
 */
public record LeadRequest(
        @Nullable String memberId, @Nullable Long token) {}
