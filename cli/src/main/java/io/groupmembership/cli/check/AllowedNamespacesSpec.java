package io.groupmembership.cli.check;

import io.groupmembership.cli.kubernetes.Kubectl;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The {@code spec.allowedNamespaces} of a cluster. */
record AllowedNamespacesSpec(String from, @Nullable Selector selector) {
    static final AllowedNamespacesSpec SAME = new AllowedNamespacesSpec("Same", null);

    record Selector(
            @Nullable Map<String, String> matchLabels,
            @Nullable List<Requirement> matchExpressions) {}

    record Requirement(
            String key, String operator, @Nullable List<String> values) {
        String text() {
            return key + " " + operator + (values == null ? "" : " " + values);
        }

        /** Returns it as kubectl's option --selector takes it. */
        String forKubectl() {
            return switch (operator) {
                case "Exists" -> key;
                case "DoesNotExist" -> "!" + key;
                default ->
                    key + " " + operator.toLowerCase(Locale.ROOT) + " ("
                            + String.join(",", Objects.requireNonNullElse(values, List.of())) + ")";
            };
        }
    }

    /** The namespaces that the cluster serves, as a phrase; empty if that is only its own. */
    Optional<String> served() {
        if (from.equals("Same")) {
            return Optional.empty();
        }
        List<String> requirements = requirements(Requirement::text);
        return Optional.of(
                requirements.isEmpty() ? "all namespaces" : "the namespaces with " + String.join(", ", requirements));
    }

    /** Asks Kubernetes which namespaces the cluster serves, besides its own. */
    Set<String> find(Kubectl kubectl) {
        if (from.equals("Same")) {
            return Set.of();
        }
        String labels = String.join(",", requirements(Requirement::forKubectl));
        return Set.copyOf(List.of(
                kubectl.run("get", "namespaces", "--selector=" + labels, "-o", "jsonpath={.items[*].metadata.name}")
                        .strip()
                        .split(" ", -1)));
    }

    private List<String> requirements(Function<Requirement, String> format) {
        List<String> requirements = new ArrayList<>();
        if (selector != null && selector.matchLabels() != null) {
            new TreeMap<>(selector.matchLabels()).forEach((key, value) -> requirements.add(key + "=" + value));
        }
        if (selector != null && selector.matchExpressions() != null) {
            selector.matchExpressions().forEach(requirement -> requirements.add(format.apply(requirement)));
        }
        return requirements;
    }
}
