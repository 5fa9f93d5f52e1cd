package io.groupmembership.node.access;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Parses a policy, YAML or JSON, strictly: errors name the unknown, missing or mistyped field. */
public final class PolicyReader {

    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
    private static final Set<String> VERBS = Set.of("*", "get", "list", "watch", "create", "update", "delete");

    private final PolicyWarnings warnings = new PolicyWarnings();
    private final Set<String> resources = Operations.resources();
    private final Set<String> names = new HashSet<>();
    private final Set<String> hashes = new HashSet<>();

    private PolicyReader() {}

    /**
     * Reads a policy. An empty one is valid, and grants nothing.
     *
     * @throws PolicyException with the field, its line, and what is wrong with it
     */
    public static AccessPolicy read(String text) {
        PolicyReader reader = new PolicyReader();
        Function<String, YamlValue> file = YamlValue.parse(text).fields("tokens", "rules");
        return new AccessPolicy(
                file.apply("tokens").items().stream().map(reader::token).toList(),
                file.apply("rules").items().stream().map(reader::rule).toList(),
                reader.warnings.all());
    }

    private AccessPolicy.Token token(YamlValue entry) {
        Function<String, YamlValue> fields = entry.fields("name", "sha256", "groups");
        YamlValue name = fields.apply("name");
        name.check(
                !name.text().isBlank() && !name.text().startsWith("system:"),
                "must be a name that does not begin with 'system:'");
        name.check(names.add(name.text()), "is a duplicate");
        YamlValue hash = fields.apply("sha256");
        String sha256 = hash.text().strip().toLowerCase(Locale.ROOT);
        hash.check(SHA256.matcher(sha256).matches(), "must be the token's SHA-256, 64 hexadecimal digits");
        hash.check(hashes.add(sha256), "is a duplicate");
        return new AccessPolicy.Token(name.text(), sha256, words(fields.apply("groups"), false));
    }

    private AccessPolicy.Rule rule(YamlValue entry) {
        Function<String, YamlValue> fields = entry.fields("users", "groups", "verbs", "resources", "namespaces");
        Set<String> users = words(fields.apply("users"), false);
        Set<String> groups = words(fields.apply("groups"), false);
        fields.apply("users").check(!users.isEmpty() || !groups.isEmpty(), "or groups is required");
        Set<String> verbs = requiredWords(fields.apply("verbs"), false);
        fields.apply("verbs")
                .check(VERBS.containsAll(verbs), "must be from get, list, watch, create, update, delete and *");
        Set<String> named = requiredWords(fields.apply("resources"), false);
        fields.apply("resources")
                .check(
                        named.stream().allMatch(one -> one.equals("*") || resources.contains(one)),
                        "must be from " + resources + " and *");
        return new AccessPolicy.Rule(users, groups, verbs, named, requiredWords(fields.apply("namespaces"), true));
    }

    private Set<String> requiredWords(YamlValue list, boolean areNamespaces) {
        Set<String> words = words(list, areNamespaces);
        list.check(!words.isEmpty(), "is required");
        return words;
    }

    private Set<String> words(YamlValue list, boolean areNamespaces) {
        Set<String> words = new HashSet<>();
        for (YamlValue item : list.items()) {
            warnings.check(item, areNamespaces);
            words.add(item.text());
        }
        return words;
    }

    /** A policy, or a setting for access control, is invalid; the message names it. */
    public static final class PolicyException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public PolicyException(String message) {
            super(message);
        }
    }
}
