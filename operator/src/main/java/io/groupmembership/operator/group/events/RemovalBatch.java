package io.groupmembership.operator.group.events;

import io.groupmembership.operator.group.follow.Departure;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Removals from a group that have not been reported yet, except for members that left by themselves. Names the first
 * few, and counts the others.
 *
 * @param view the last view that removed a member
 * @param countByReason how many were removed, by reason: crashed, evicted or replaced
 */
record RemovalBatch(long view, SortedMap<String, Integer> countByReason, List<Departure> first) {
    static final int MAX_NAMED = 3;
    private static final String LEFT = "left";

    RemovalBatch {
        countByReason = new TreeMap<>(countByReason);
        first = List.copyOf(first);
    }

    /** Returns empty if nobody was removed. */
    static Optional<RemovalBatch> of(long view, List<Departure> departures) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        for (Departure departure : departures) {
            if (!departure.reason().equals(LEFT)) {
                counts.merge(departure.reason(), 1, Integer::sum);
            }
        }
        List<Departure> first = departures.stream()
                .filter(departure -> !departure.reason().equals(LEFT))
                .limit(MAX_NAMED)
                .toList();
        return first.isEmpty() ? Optional.empty() : Optional.of(new RemovalBatch(view, counts, first));
    }

    RemovalBatch merge(RemovalBatch later) {
        SortedMap<String, Integer> counts = new TreeMap<>(countByReason);
        later.countByReason.forEach((reason, count) -> counts.merge(reason, count, Integer::sum));
        return new RemovalBatch(
                later.view,
                counts,
                Stream.concat(first.stream(), later.first.stream())
                        .limit(MAX_NAMED)
                        .toList());
    }

    int count() {
        return countByReason.values().stream().mapToInt(Integer::intValue).sum();
    }
}
