package io.groupmembership.node.access;

import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.groupmembership.protocol.Names;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds names in a valid policy that don't mean what they seem to. They are only warnings, because earlier releases
 * loaded them. Each text ends with a colon and what to do.
 */
final class PolicyWarnings {
    private static final int MAX_WARNINGS = 10;
    private static final int MAX_CHARACTERS = 64;

    private PolicyWarnings() {}

    /** @param text a policy that {@link PolicyReader} accepts */
    static List<String> of(String text) {
        List<String> warnings = new ArrayList<>();
        try (YAMLParser parser = new YAMLFactory().createParser(text)) {
            while (parser.nextToken() != null && warnings.size() < MAX_WARNINGS) {
                if (parser.currentToken().isScalarValue() && parser.currentToken() != JsonToken.VALUE_NULL) {
                    int line = parser.currentTokenLocation().getLineNr();
                    problem(parser)
                            .ifPresent(problem -> warnings.add("line " + line + " of gm.policy-file has " + problem));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(warnings);
    }

    private static Optional<String> problem(YAMLParser parser) throws IOException {
        String value = parser.getText();
        if (parser.isCurrentAlias()) {
            return Optional.of("a YAML alias, which is read as the name " + quoted(value)
                    + " and not as the value of its anchor: write the value itself");
        }
        JsonStreamContext list = parser.getParsingContext();
        if (!list.inArray() || value.equals("*")) {
            return Optional.empty();
        }
        boolean isNamespace = "namespaces".equals(list.getParent().getCurrentName());
        // the common name of a certificate may begin with "*."
        if (value.contains("*") && (isNamespace || !value.startsWith("*."))) {
            return Optional.of(
                    quoted(value) + ", but patterns are not supported: list the names, or write \"*\" for all");
        }
        return isNamespace && !value.isEmpty()
                ? Names.namespaceProblem(value)
                        .map(phrase -> "the namespace " + quoted(value) + ", which can't exist: a namespace " + phrase)
                : Optional.empty();
    }

    private static String quoted(String value) {
        return "'"
                + value.substring(0, Math.min(value.length(), MAX_CHARACTERS)).replaceAll("\\p{C}", "?") + "'";
    }
}
