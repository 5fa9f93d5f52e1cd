package io.groupmembership.protocol.api;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of all groups, as one node remembers them.
 *
 * @param now by the clock of the answering node (RFC 3339, UTC)
 * @param changes newest first
 * @param forgottenBefore set once the node's memory for the changes of all namespaces is full: earlier ones are missing
 */
public record Changes(
        String now, List<Change> changes, @Nullable String forgottenBefore) {
    /**
     * The difference between a view and the previous one, as counts.
     *
     * @param at by the clock of the node that led then (RFC 3339, UTC); null if the answering node does not know it
     * @param leader the member that leads in the new view; null if none does
     * @param joined the number of members that joined
     * @param left how many left, by reason: left, crashed, evicted, replaced
     * @param members up to three memberIds: of members that left, else of those that joined, else of those that changed
     * @param summary what happened, for people. The wording may change
     */
    public record Change(
            String namespace,
            String group,
            long view,
            @Nullable String at,
            @Nullable String leader,
            int joined,
            Map<String, Integer> left,
            List<String> members,
            @Nullable String summary) {}
}
