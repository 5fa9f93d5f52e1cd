package io.groupmembership.protocol.api;

import org.jspecify.annotations.Nullable;

/**
 * A refusal or failure, as application/problem+json (RFC 9457).
 *
 * @param type urn:groupmembership:problem: and a short code that never changes
 * @param title the code in words
 * @param detail what was wrong this time, and what to do
 * @param field the invalid field, header or parameter, as in {@code members[3].address}; null if there is none
 * @param incarnation the current incarnation, if a join or leave conflicts with it
 * @param requestId identifies the request in the node's log, as in the header X-Request-Id
 */
public record Problem(
        String type,
        String title,
        int status,
        String detail,
        @Nullable String field,
        @Nullable Long incarnation,
        @Nullable String requestId) {
    /** The prefix of all types. */
    public static final String TYPE_PREFIX = "urn:groupmembership:problem:";

    public Problem withRequestId(String id) {
        return new Problem(type, title, status, detail, field, incarnation, id);
    }
}
