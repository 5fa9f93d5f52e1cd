package io.groupmembership.protocol.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A change to a member in place. Absent fields don't change.
 *
 * @param drained true: it gets no more work and can't lead
 * @param ready false: its application is not ready, so it can't lead
 * @param lead sent by the member itself. False: it gives up the lead, and its application knows. True: it may lead
 *     again
 * @param metadata replaces all of its metadata, as in a JoinRequest; not allowed for a pod
 * @param token only with lead false: the token that the member gives up. If it has another one by now, it keeps that
 *     one, so the request may be repeated or arrive late
 * @param keep only with drained true: every member with this id joins drained, until a drain is undone. The member may
 *     be absent: the answer then has incarnation 0
 * @param failedToken sent alone, by the member itself: its work as the leader has failed with this token
 */
public record AmendRequest(
        @Nullable Boolean drained,
        @Nullable Boolean ready,
        @Nullable Boolean lead,
        @Nullable Map<String, @Nullable String> metadata,
        @Nullable Long token,
        @Nullable Boolean keep,
        @Nullable Long failedToken) {}
