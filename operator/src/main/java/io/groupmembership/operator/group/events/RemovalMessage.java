package io.groupmembership.operator.group.events;

import io.groupmembership.operator.event.EventWriter;
import io.groupmembership.operator.group.follow.Departure;
import io.groupmembership.protocol.api.Removal;
import io.groupmembership.protocol.api.RemovalReason;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The text of an event about removals. It includes the view, so that no two events are the same.
 *
 * @param reason what happened to all of them, or {@code Removed} if it differs
 */
record RemovalMessage(EventWriter.Type type, String reason, String text) {
    private static final String CRASHED = "crashed";

    /** @param evidence for the members that are named, if the nodes have it */
    static RemovalMessage of(RemovalBatch batch, Map<Departure, Removal> evidence) {
        return new RemovalMessage(
                batch.countByReason().containsKey(CRASHED) ? EventWriter.Type.WARNING : EventWriter.Type.NORMAL,
                batch.countByReason().size() == 1
                        ? capitalized(batch.countByReason().firstKey())
                        : "Removed",
                text(batch, evidence));
    }

    private static String text(RemovalBatch batch, Map<Departure, Removal> evidence) {
        if (batch.count() == 1) {
            Departure gone = batch.first().getFirst();
            return named(gone) + " was removed in view " + batch.view() + ": " + explanation(gone, evidence);
        }
        int more = batch.count() - batch.first().size();
        return batch.count() + " members were removed by view " + batch.view() + " (" + counts(batch) + "): "
                + batch.first().stream()
                        .map(gone -> named(gone) + ": " + explanation(gone, evidence))
                        .collect(Collectors.joining("; "))
                + (more > 0 ? "; and " + more + " more" : "");
    }

    private static String counts(RemovalBatch batch) {
        return batch.countByReason().entrySet().stream()
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(Collectors.joining(", "));
    }

    private static String named(Departure gone) {
        return gone.memberId() + " (incarnation " + gone.incarnation() + ")";
    }

    private static String explanation(Departure gone, Map<Departure, Removal> evidence) {
        Removal removal = evidence.get(gone);
        return removal == null ? gone.reason() : explanation(removal);
    }

    private static String explanation(Removal removal) {
        Long overMillis = removal.monitorHealth().get("leaseOverMillis");
        return RemovalReason.of(removal) + (overMillis == null ? "" : ", " + lease(overMillis)) + ", committed by "
                + removal.committedBy();
    }

    private static String lease(long overMillis) {
        return overMillis < 0
                ? "lease had " + seconds(-overMillis) + " left"
                : "lease expired " + seconds(overMillis) + " before";
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
    }

    private static String capitalized(String word) {
        return word.isEmpty() ? "Removed" : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1);
    }
}
