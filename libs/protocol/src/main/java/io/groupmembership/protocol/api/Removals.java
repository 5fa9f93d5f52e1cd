package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ended memberships, the newest first. */
public record Removals(List<Removed> removals) {
    /**
     * One membership that ended.
     *
     * @param view the first view without the member
     * @param reason left, crashed, evicted or replaced
     * @param removedAt when, by the clock of the node that led then (RFC 3339, UTC)
     * @param why the reason in words
     * @param command null unless the member left because its command had ended
     */
    public record Removed(
            String namespace,
            String group,
            String memberId,
            long incarnation,
            long view,
            String reason,
            String removedAt,
            String why,
            @Nullable CommandResult command) {}
}
