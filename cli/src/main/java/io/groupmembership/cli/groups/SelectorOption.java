package io.groupmembership.cli.groups;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.client.http.Request;
import java.util.List;
import picocli.CommandLine.Option;

/** Selects members by metadata, in the syntax of kubectl's label selectors. The servers apply the selector. */
public final class SelectorOption {
    private static final String COMMA_BETWEEN_TERMS = "(?<!\\\\),";

    @Option(
            names = {"-l", "--selector"},
            paramLabel = "KEY=VALUE",
            description = {
                "Only members with this metadata. KEY alone matches any value.",
                "Separate several with commas: members must match all. Write a comma in a value as \\,"
            })
    private List<String> selectors = List.of();

    boolean isGiven() {
        return !selectors.isEmpty();
    }

    Request apply(Request request) {
        Request selecting = request;
        for (String selector : selectors) {
            for (String term : selector.split(COMMA_BETWEEN_TERMS, -1)) {
                selecting = selecting.query("metadata", parameter(term.replace("\\,", ",")));
            }
        }
        return selecting;
    }

    /** Converts {@code zone=eu-1} to the API's form, {@code zone:eu-1}. */
    private static String parameter(String term) {
        int equals = term.indexOf('=');
        String key = equals < 0 ? term : term.substring(0, equals);
        boolean negated = key.startsWith("!") || (equals > 0 && key.endsWith("!"));
        if (negated || key.isEmpty() || !key.chars().allMatch(c -> c > ' ' && c <= '~')) {
            throw new CliFailure(
                    ExitCode.USAGE, "-l requires KEY=VALUE or KEY, not '" + term.replaceAll("\\p{Cc}", "?") + "'");
        }
        if (equals < 0) {
            return key;
        }
        boolean doubled = term.startsWith("==", equals);
        return key + ":" + term.substring(equals + (doubled ? 2 : 1));
    }
}
