package io.groupmembership.node.access;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses a policy, YAML or JSON, strictly: errors name the unknown, missing or mistyped field. */
public final class PolicyReader {
    private static final YAMLMapper MAPPER = YAMLMapper.builder(YAMLFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build())
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
    private static final Set<String> VERBS = Set.of("*", "get", "list", "watch", "create", "update", "delete");

    private record Content(
            @Nullable List<@Nullable TokenEntry> tokens,
            @Nullable List<@Nullable RuleEntry> rules) {}

    private record TokenEntry(
            @Nullable String name,
            @Nullable String sha256,
            @Nullable List<@Nullable String> groups) {}

    private record RuleEntry(
            @Nullable List<@Nullable String> users,
            @Nullable List<@Nullable String> groups,
            @Nullable List<@Nullable String> verbs,
            @Nullable List<@Nullable String> resources,
            @Nullable List<@Nullable String> namespaces) {}

    private PolicyReader() {}

    /** The field parses, but its value is invalid. */
    private static final class InvalidFieldException extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final String at;
        private final String phrase;

        InvalidFieldException(String at, String phrase) {
            super(at + " " + phrase, null, false, false);
            this.at = at;
            this.phrase = phrase;
        }
    }

    /** @throws PolicyException with the field, its line, and what is wrong with it */
    public static AccessPolicy read(String text) {
        Content content = content(text);
        try {
            return policy(content);
        } catch (InvalidFieldException e) {
            throw new PolicyException(e.at + " (line " + lineOf(text, e.at) + ") " + e.phrase);
        }
    }

    private static AccessPolicy policy(Content content) {
        List<AccessPolicy.Token> tokens = new ArrayList<>();
        Set<String> names = new HashSet<>();
        Set<String> hashes = new HashSet<>();
        List<@Nullable TokenEntry> tokenEntries = content.tokens == null ? List.of() : content.tokens;
        for (int i = 0; i < tokenEntries.size(); i++) {
            AccessPolicy.Token token = token("tokens[" + i + "]", tokenEntries.get(i));
            check(names.add(token.name()), "tokens[" + i + "].name", "is a duplicate");
            check(hashes.add(token.sha256()), "tokens[" + i + "].sha256", "is a duplicate");
            tokens.add(token);
        }
        List<AccessPolicy.Rule> rules = new ArrayList<>();
        List<@Nullable RuleEntry> ruleEntries = content.rules == null ? List.of() : content.rules;
        for (int i = 0; i < ruleEntries.size(); i++) {
            rules.add(rule("rules[" + i + "]", ruleEntries.get(i)));
        }
        return new AccessPolicy(tokens, rules);
    }

    private static AccessPolicy.Token token(String at, @Nullable TokenEntry entry) {
        TokenEntry token = required(at, entry);
        String name = required(at + ".name", token.name);
        check(
                !name.isBlank() && !name.startsWith("system:"),
                at + ".name",
                "must be a name that does not begin with 'system:'");
        String sha256 = required(at + ".sha256", token.sha256).strip().toLowerCase(Locale.ROOT);
        check(SHA256.matcher(sha256).matches(), at + ".sha256", "must be the token's SHA-256, 64 hexadecimal digits");
        return new AccessPolicy.Token(name, sha256, words(at + ".groups", token.groups));
    }

    private static AccessPolicy.Rule rule(String at, @Nullable RuleEntry entry) {
        RuleEntry rule = required(at, entry);
        Set<String> users = words(at + ".users", rule.users);
        Set<String> groups = words(at + ".groups", rule.groups);
        check(!users.isEmpty() || !groups.isEmpty(), at + ".users", "or groups is required");
        Set<String> verbs = nonEmptyWords(at + ".verbs", rule.verbs);
        check(VERBS.containsAll(verbs), at + ".verbs", "must be from get, list, watch, create, update, delete and *");
        Set<String> resources = nonEmptyWords(at + ".resources", rule.resources);
        check(
                Operations.resources().containsAll(withoutWildcard(resources)),
                at + ".resources",
                "must be from " + Operations.resources() + " and *");
        return new AccessPolicy.Rule(
                users, groups, verbs, resources, nonEmptyWords(at + ".namespaces", rule.namespaces));
    }

    private static Set<String> withoutWildcard(Set<String> resources) {
        Set<String> named = new HashSet<>(resources);
        named.remove("*");
        return named;
    }

    private static Set<String> nonEmptyWords(String at, @Nullable List<@Nullable String> list) {
        Set<String> words = words(at, list);
        check(!words.isEmpty(), at, "is required");
        return words;
    }

    private static Set<String> words(String at, @Nullable List<@Nullable String> list) {
        Set<String> words = new HashSet<>();
        if (list != null) {
            for (int i = 0; i < list.size(); i++) {
                words.add(required(at + "[" + i + "]", list.get(i)));
            }
        }
        return words;
    }

    private static <T> T required(String at, @Nullable T value) {
        if (value == null) {
            throw new InvalidFieldException(at, "is required");
        }
        return value;
    }

    private static void check(boolean valid, String at, String phrase) {
        if (!valid) {
            throw new InvalidFieldException(at, phrase);
        }
    }

    private static Content content(String text) {
        try {
            Content content = MAPPER.readValue(text, Content.class);
            if (content == null) {
                throw new PolicyException("the file is empty: it must have tokens, rules or both");
            }
            return content;
        } catch (UnrecognizedPropertyException e) {
            throw new PolicyException(path(e) + " (line " + line(e) + ") is an unknown field");
        } catch (MismatchedInputException e) {
            if (e.getProcessor() instanceof YAMLParser parser && parser.isCurrentAlias()) {
                throw new PolicyException(path(e) + " (line " + line(e)
                        + ") is a YAML alias, which is not supported: write the value itself");
            }
            throw new PolicyException(
                    e.getPath().isEmpty()
                            ? "the file must have tokens, rules or both"
                            : path(e) + " (line " + line(e) + ") has the wrong type");
        } catch (JsonProcessingException e) {
            // the parser's message may quote the file, which has hashes of tokens: report only the line
            throw new PolicyException("the file is not valid YAML at line " + line(e));
        }
    }

    private static String line(JsonProcessingException e) {
        return e.getLocation() == null ? "?" : Integer.toString(e.getLocation().getLineNr());
    }

    /** The line of a field, or of its parent if the field is missing, in a text that parses. */
    private static int lineOf(String text, String at) {
        String wanted =
                "/" + at.replace("].", "/").replace('[', '/').replace('.', '/').replace("]", "");
        int line = 1;
        int longest = 0;
        try (JsonParser parser = MAPPER.createParser(text)) {
            while (parser.nextToken() != null) {
                String here = parser.getParsingContext().pathAsPointer().toString();
                if (here.length() > longest && (wanted + "/").startsWith(here + "/")) {
                    longest = here.length();
                    line = parser.currentTokenLocation().getLineNr();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line;
    }

    private static String path(JsonMappingException e) {
        StringBuilder path = new StringBuilder();
        for (JsonMappingException.Reference reference : e.getPath()) {
            if (reference.getFieldName() == null) {
                path.append('[').append(reference.getIndex()).append(']');
            } else {
                path.append(path.isEmpty() ? "" : ".").append(reference.getFieldName());
            }
        }
        return path.toString();
    }

    /** A policy, or a setting for access control, is invalid; the message names it. */
    public static final class PolicyException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public PolicyException(String message) {
            super(message);
        }
    }
}
