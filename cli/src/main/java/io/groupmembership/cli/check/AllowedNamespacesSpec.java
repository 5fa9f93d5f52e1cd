package io.groupmembership.cli.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The {@code spec.allowedNamespaces} of a cluster. */
record AllowedNamespacesSpec(String from, @Nullable Selector selector) {
    record Selector(
            @Nullable Map<String, String> matchLabels,
            @Nullable List<Requirement> matchExpressions) {}

    record Requirement(
            String key, String operator, @Nullable List<String> values) {
        String text() {
            return key + " " + operator + (values == null ? "" : " " + values);
        }
    }

    /** The namespaces that the cluster serves, as a phrase; empty if that is only its own. */
    Optional<String> served() {
        if (from.equals("Same")) {
            return Optional.empty();
        }
        List<String> requirements = new ArrayList<>();
        if (selector != null && selector.matchLabels() != null) {
            new TreeMap<>(selector.matchLabels()).forEach((key, value) -> requirements.add(key + "=" + value));
        }
        if (selector != null && selector.matchExpressions() != null) {
            selector.matchExpressions().forEach(requirement -> requirements.add(requirement.text()));
        }
        return Optional.of(
                requirements.isEmpty() ? "all namespaces" : "the namespaces with " + String.join(", ", requirements));
    }
}
