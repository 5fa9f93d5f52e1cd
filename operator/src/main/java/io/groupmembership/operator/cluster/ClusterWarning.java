package io.groupmembership.operator.cluster;

import java.util.List;
import java.util.Optional;

/**
 * Something that the user must correct, but that does not keep the nodes from serving. The condition {@code Refused}
 * and a warning event report it.
 */
public record ClusterWarning(String reason, String message) {
    private static final int MAX_NAMED = 5;

    /** One warning for all of these messages; empty if there are none. */
    static Optional<ClusterWarning> of(String reason, List<String> messages) {
        return messages.isEmpty()
                ? Optional.empty()
                : Optional.of(new ClusterWarning(reason, abbreviate(messages, "; ")));
    }

    /** Keeps a message short, however many namespaces or pods it is about. */
    static String abbreviate(List<String> items, String separator) {
        String first = String.join(separator, items.subList(0, Math.min(items.size(), MAX_NAMED)));
        return items.size() > MAX_NAMED ? first + separator + "and " + (items.size() - MAX_NAMED) + " more" : first;
    }
}
