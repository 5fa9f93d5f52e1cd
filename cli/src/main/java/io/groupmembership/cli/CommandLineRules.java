package io.groupmembership.cli;

import io.groupmembership.cli.http.ApiPath;
import io.groupmembership.cli.http.NamespaceOption;
import io.groupmembership.protocol.ControlCharacters;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * How every command reads its arguments. A word is an option if a letter follows its one or two dashes. Everything else
 * is a value and arrives as it was typed: {@code -5m}, {@code -----BEGIN}, {@code @home}. After {@code --} every word
 * is a value.
 */
final class CommandLineRules {
    private static final Pattern OPTION = Pattern.compile("--?\\p{Alpha}.*", Pattern.DOTALL);

    /** The labels of the values that may have control characters: free text, and lists with a server on each line. */
    private static final Set<String> TEXT_LABELS =
            Set.of("VALUE", "KEY=VALUE", "COMMAND", "URL[,URL]", "HOST:PORT[,HOST:PORT]");

    private CommandLineRules() {}

    /** Call this after adding all subcommands: they get the same rules. */
    static void apply(CommandLine commandLine, Invocation invocation) {
        commandLine.setExpandAtFiles(false);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        // without this, picocli takes -5m for an option; with it, --tiemout for a value, which is refused below
        commandLine.setUnmatchedOptionsArePositionalParams(true);
        commandLine.setExecutionStrategy(parsed -> {
            ParseResult last = parsed.asCommandLineList().getLast().getParseResult();
            refuseUnknownOptions(parsed.originalArgs(), last);
            refuseControlCharacters(last);
            NamespaceOption.applyVariable(last, invocation.variable("GM_NAMESPACE"));
            return new RunLast().execute(parsed);
        });
    }

    private static void refuseUnknownOptions(List<String> words, ParseResult last) {
        int end = words.indexOf("--");
        List<String> beforeEnd = end < 0 ? words : words.subList(0, end);
        for (ArgSpec parameter : last.matchedPositionals()) {
            for (String value : parameter.originalStringValues()) {
                if (OPTION.matcher(value).matches() && beforeEnd.contains(value)) {
                    throw new UnmatchedArgumentException(last.commandSpec().commandLine(), List.of(value));
                }
            }
        }
    }

    /** A carriage return from a file with Windows line ends, for example, would silently name another file. */
    private static void refuseControlCharacters(ParseResult command) {
        for (ArgSpec argument : command.matchedArgs()) {
            String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
            // the key of gm shards is the application's own
            if (TEXT_LABELS.contains(argument.paramLabel()) || name.equals("--owner-of")) {
                continue;
            }
            for (String value : argument.originalStringValues()) {
                ControlCharacters.problem(value).ifPresent(problem -> {
                    throw new ParameterException(command.commandSpec().commandLine(), name + ": " + problem);
                });
            }
        }
    }

    /** What is wrong with the arguments, in one line. */
    static String problem(ParameterException e, List<String> arguments) {
        if (e instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            // a mistyped option is the likely reason for the unexpected argument
            return unknownOption(unmatched.getCommandLine(), arguments)
                    .map(word ->
                            unmatched(new UnmatchedArgumentException(unmatched.getCommandLine(), List.of(word)), word))
                    .orElseGet(
                            () -> unmatched(unmatched, unmatched.getUnmatched().getFirst()));
        }
        String line = String.valueOf(e.getMessage()).lines().findFirst().orElse("wrong usage");
        boolean dashes =
                arguments.stream().anyMatch(word -> OPTION.matcher(word).matches());
        return e instanceof MissingParameterException && dashes && !arguments.contains("--")
                ? line + " (put values that look like an option after --)"
                : line;
    }

    /** The first word before {@code --} that looks like a long option, but is not one of this command's. */
    private static Optional<String> unknownOption(CommandLine command, List<String> arguments) {
        return arguments.stream()
                .takeWhile(word -> !word.equals("--"))
                .filter(word -> word.startsWith("--") && OPTION.matcher(word).matches())
                .filter(word -> command.getCommandSpec().findOption(word.replaceFirst("=.*", "")) == null)
                .findFirst();
    }

    private static String unmatched(UnmatchedArgumentException e, String word) {
        String shown = "'" + ApiPath.printable(word) + "'";
        boolean option = OPTION.matcher(word).matches();
        // picocli suggests the most similar command first, but options with the same beginning in any order
        String suggestion = (option
                        ? e.getSuggestions().stream().min(Comparator.comparingInt(name -> lengthDifference(name, word)))
                        : e.getSuggestions().stream().findFirst())
                .map(name -> ": did you mean " + name + "?")
                .orElse("");
        if (word.equals("evict") && e.getCommandLine().getParent() == null) {
            suggestion = ": did you mean leave?";
        }
        boolean takesValues =
                !e.getCommandLine().getCommandSpec().positionalParameters().isEmpty();
        if (option) {
            return "no such option: " + shown + suggestion
                    + (takesValues && suggestion.isEmpty() ? " (put values that look like an option after --)" : "");
        }
        return e.getCommandLine().getSubcommands().isEmpty()
                ? "unexpected argument: " + shown
                : "no such command: " + shown + suggestion;
    }

    private static int lengthDifference(String name, String word) {
        return Math.abs(name.length() - word.length());
    }
}
