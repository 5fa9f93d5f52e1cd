package io.groupmembership.node.access;

import io.groupmembership.protocol.Names;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects names in a policy that match nothing, although they seem to. Each text ends with a colon and what to do. */
final class PolicyWarnings {

    private static final int MAX_WARNINGS = 10;
    private static final int MAX_CHARACTERS = 64;

    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<String> checked = Collections.newSetFromMap(new IdentityHashMap<>());

    void check(YamlValue name, boolean isNamespace) {
        String value = name.text();
        // aliases can repeat a long name very often
        if (warnings.size() < MAX_WARNINGS && checked.add(value)) {
            problem(value, isNamespace)
                    .ifPresent(problem -> warnings.add("line " + name.line() + " of gm.policy-file has " + problem));
        }
    }

    List<String> all() {
        return List.copyOf(warnings);
    }

    private static Optional<String> problem(String value, boolean isNamespace) {
        if (value.equals("*")) {
            return Optional.empty();
        }
        // the common name of a certificate may begin with "*."
        if (value.contains("*") && (isNamespace || !value.startsWith("*."))) {
            return Optional.of(
                    "'" + shown(value) + "', but patterns are not supported: list the names, or write \"*\" for all");
        }
        return isNamespace && !value.isEmpty()
                ? Names.namespaceProblem(value)
                        .map(phrase -> "the namespace '" + shown(value) + "', which can't exist: a namespace " + phrase)
                : Optional.empty();
    }

    /** Shortens a name of the file for a message, and replaces its control characters. */
    static String shown(String value) {
        return value.substring(0, Math.min(value.length(), MAX_CHARACTERS)).replaceAll("\\p{C}", "?");
    }
}
