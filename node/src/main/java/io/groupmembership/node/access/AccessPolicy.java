package io.groupmembership.node.access;

import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.protocol.Names;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The tokens and rules of a policy file. A request needs one rule that allows it; no rule can deny one. A rule
 * applies to its users and to the members of its groups; "*" matches any. Only the SHA-256 of each token is kept.
 */
public final class AccessPolicy {
    private static final String ANY = "*";

    /** @param sha256 64 hexadecimal digits in lower case */
    public record Token(String name, String sha256, Set<String> groups) {}

    /**
     * @param users who the rule applies to, together with {@code groups}; if both are empty, it applies to nobody. It
     *     never applies to anonymous callers
     * @param namespaces "" stands for resources without a namespace; "*" includes them
     */
    public record Rule(
            Set<String> users, Set<String> groups, Set<String> verbs, Set<String> resources, Set<String> namespaces) {
        boolean allows(Caller caller, ResourceAttributes wanted) {
            return (has(users, caller.user()) || caller.groups().stream().anyMatch(group -> has(groups, group)))
                    && has(verbs, wanted.verb())
                    && has(resources, wanted.resource())
                    && has(namespaces, wanted.namespace());
        }

        private static boolean has(Set<String> words, String word) {
            return words.contains(word) || words.contains(ANY);
        }
    }

    private final List<Token> tokens;
    private final Map<String, Caller> callers = new HashMap<>();
    private final List<Rule> rules;
    private final List<String> warnings;

    /** @param warnings names in the file that match nothing */
    AccessPolicy(List<Token> tokens, List<Rule> rules, List<String> warnings) {
        tokens.forEach(token -> callers.put(
                token.sha256(),
                new Caller(Caller.CredentialType.TOKEN, token.name(), "", token.groups(), Optional.empty())));
        this.tokens = List.copyOf(tokens);
        this.rules = List.copyOf(rules);
        this.warnings = List.copyOf(warnings);
    }

    /** Returns this policy with only the tokens that have one of these hashes. */
    AccessPolicy retaining(Set<String> hashes) {
        return new AccessPolicy(
                tokens.stream().filter(token -> hashes.contains(token.sha256())).toList(), rules, warnings);
    }

    List<String> warnings() {
        return warnings;
    }

    /** The caller with this token. The lookup uses a hash, so that its timing reveals nothing about a token. */
    public Optional<Caller> callerOf(String token) {
        return Optional.ofNullable(callers.get(sha256(token)));
    }

    public AccessDecision decide(Caller caller, ResourceAttributes wanted) {
        if (!caller.isAnonymous()) {
            for (Rule rule : rules) {
                if (rule.allows(caller, wanted)) {
                    return new AccessDecision.Allow("a rule in the policy");
                }
            }
        }
        return new AccessDecision.Deny("no rule in the policy allows it");
    }

    /** Returns the namespaces that rules name, and in which the caller has this right. */
    List<String> namespacesWith(Caller caller, ResourceAttributes right) {
        return rules.stream()
                .flatMap(rule -> rule.namespaces().stream()
                        .filter(namespace -> Names.namespaceProblem(namespace).isEmpty())
                        .filter(namespace -> rule.allows(
                                caller, new ResourceAttributes(right.verb(), right.resource(), namespace, ""))))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the token's SHA-256 as 64 hexadecimal digits. */
    public static String sha256(String token) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
