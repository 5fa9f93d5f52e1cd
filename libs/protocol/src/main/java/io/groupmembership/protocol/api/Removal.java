package io.groupmembership.protocol.api;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Why a membership ended.
 *
 * @param view the first view without the member
 * @param reason left, crashed, evicted or replaced
 * @param monitor the node that monitored the member
 * @param committedBy the node that led when the removal was committed
 * @param removedAt by the clock of that node (RFC 3339, UTC); only for people, no rule uses it
 * @param lastAckMillisAgo how long the member had been silent; null if silence was not the reason
 * @param probes the attempts to reach the member before the removal
 * @param monitorHealth the monitor's own condition
 * @param kept true if the member rejoins when it answers again
 * @param command how its command ended, if it left for that reason; otherwise null
 */
public record Removal(
        String memberId,
        long incarnation,
        long view,
        String reason,
        String monitor,
        String committedBy,
        String removedAt,
        @Nullable Long lastAckMillisAgo,
        List<Probe> probes,
        Map<String, Long> monitorHealth,
        @Nullable Boolean kept,
        @Nullable CommandResult command) {

    /** One attempt to reach the member: the node, the path, and the result. */
    public record Probe(String by, String path, String result) {}
}
